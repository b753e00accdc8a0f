using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>Tests that observe the thread pool, which must not run concurrently with others.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AloneTests
{
    /// <summary>The collection's name.</summary>
    public const string Name = "alone";
}
