namespace Vigil.Properties.Sequential.Targets;

/// <summary>Reads a watch or a stream of watches, and passes each response to the model's checker.</summary>
internal interface IWatchReader
{
    bool HasEnded { get; }

    /// <summary>Takes one step. If there is no work, checks that nothing is missing, and returns false.</summary>
    Task<bool> ReadAsync();

    /// <summary>Requests a progress notification, if the API has them.</summary>
    Task RequestProgressAsync() => Task.CompletedTask;

    /// <inheritdoc cref="Step.Resume"/>
    Task ResumeAsync();

    Task CloseAsync();
}
