namespace Vigil.Sim.Suites;

/// <summary>The kinds of faults in an execution. Some guarantees only hold while other things work.</summary>
internal enum ResponseFaultKind
{
    /// <summary>No faults: every call is answered immediately.</summary>
    None,

    /// <summary>Servers refuse calls, crash and reset connections, but never delay anything.</summary>
    Refusals,

    /// <summary>The first of several servers stops responding forever, and the others work.</summary>
    OneSilent,

    /// <summary>All faults.</summary>
    Any,
}
