namespace Vigil.Replica;

/// <summary>Issues the tokens that clients get for a password, and verifies them. Thread-safe.</summary>
internal interface ITokenProvider
{
    /// <summary>Issues a token.</summary>
    /// <param name="who">The user, whose password was verified.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="Grpc.Core.RpcException">
    /// <see cref="Api.EtcdErrors.AuthOldRevision"/> if the password was changed meanwhile, and others.
    /// </exception>
    ValueTask<string> AssignAsync(AuthInfo who, CancellationToken cancellationToken);

    /// <summary>Finds the user of a token; null if it is invalid or has expired.</summary>
    ValueTask<AuthInfo?> FindAsync(string token, CancellationToken cancellationToken);
}
