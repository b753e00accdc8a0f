namespace Vigil.Sim.ModelChecker;

/// <summary>The writes that a scope can make to the keys <c>a</c> and <c>b</c>.</summary>
internal enum WriteKind
{
    /// <summary>Puts <c>a</c>.</summary>
    PutA,

    /// <summary>Puts <c>b</c>.</summary>
    PutB,

    /// <summary>Puts both keys in one transaction.</summary>
    PutBoth,

    /// <summary>Deletes both keys.</summary>
    DeleteBoth,

    /// <summary>Puts <c>a</c> and then deletes all keys, so that one revision changes a key twice.</summary>
    PutThenDelete,
}
