using System.Text;
using System.Text.RegularExpressions;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Server.Auth;

/// <summary>Hashes passwords with bcrypt, like etcd; slow by design. Thread-safe.</summary>
/// <param name="entropy">Generates the salt.</param>
/// <param name="cost">The cost, from 4 to 31; each step doubles the time.</param>
/// <param name="work">Runs the hashing.</param>
internal sealed class Passwords(IEntropy entropy, int cost, IPasswordWork work)
{
    /// <summary>The digits of bcrypt's base 64, in ascending order.</summary>
    private const string Digits = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /// <summary>A salt has 16 bytes: 21 whole digits, and one with only two significant bits.</summary>
    private const int WholeDigits = 21;

    /// <summary>bcrypt ignores any further bytes.</summary>
    private const int MaxBytes = 72;

    private static readonly Regex Hash = new(@"^\$2[abxy]?\$(0[4-9]|[12][0-9]|3[01])\$[./A-Za-z0-9]{53}\z");

    /// <summary>The hash to store for a user.</summary>
    /// <param name="password">The password; if it is empty, <paramref name="hashed"/> is used.</param>
    /// <param name="hashed">A bcrypt hash in Base64. With any other value, nobody can log in as this user.</param>
    /// <param name="cancellationToken">Stops waiting for its turn.</param>
    /// <returns>The hash; empty for a user as whom nobody can log in.</returns>
    /// <exception cref="Grpc.Core.RpcException">
    /// The password is longer than bcrypt supports, or the hash is not valid Base64.
    /// </exception>
    public async Task<string> ToStoreAsync(string password, string hashed, CancellationToken cancellationToken)
    {
        if (password.Length > 0)
        {
            return await HashAsync(password, cancellationToken);
        }

        var bytes = new byte[hashed.Length];
        if (!Convert.TryFromBase64String(hashed, bytes, out var length))
        {
            throw EtcdErrors.NoPasswordUser.ToException();
        }

        var hash = Encoding.ASCII.GetString(bytes, 0, length);
        return Hash.IsMatch(hash) ? hash : "";
    }

    /// <summary>Compares a password with a stored hash.</summary>
    /// <param name="password">The password; an empty one is always wrong.</param>
    /// <param name="kept">
    /// The stored hash; null if there is none. That takes as long, so that it can't be told from a wrong password.
    /// </param>
    /// <param name="cancellationToken">Stops waiting for its turn.</param>
    /// <remarks>Earlier releases stored the hash of an empty password for a user that was given none.</remarks>
    public async Task<bool> VerifyAsync(string password, string? kept, CancellationToken cancellationToken)
    {
        var isHash = kept is not null && Hash.IsMatch(kept);
        var hash = isHash && kept is not null ? kept : $"$2a${cost:00}${new string('.', 53)}";
        return await work.DoAsync(() => BCrypt.Net.BCrypt.Verify(password, hash), cancellationToken)
            && isHash && password.Length > 0;
    }

    /// <exception cref="Grpc.Core.RpcException">The password is longer than bcrypt supports.</exception>
    private Task<string> HashAsync(string password, CancellationToken cancellationToken)
    {
        if (Encoding.UTF8.GetByteCount(password) > MaxBytes)
        {
            throw new EtcdError(
                Grpc.Core.StatusCode.Unknown, $"bcrypt: password length exceeds {MaxBytes} bytes").ToException();
        }

        var salt = new StringBuilder($"$2a${cost:00}$");
        for (var i = 0; i < WholeDigits; i++)
        {
            salt.Append(Digits[entropy.Next("auth.salt", Digits.Length)]);
        }

        salt.Append(Digits[16 * entropy.Next("auth.salt", 4)]);
        return work.DoAsync(() => BCrypt.Net.BCrypt.HashPassword(password, salt.ToString()), cancellationToken);
    }
}
