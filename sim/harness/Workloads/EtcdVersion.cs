namespace Vigil.Sim.Harness;

/// <summary>The versions of etcd whose watches the client library treats differently.</summary>
/// <remarks>None of them has epochs, so the client detects a reset by reading keys.</remarks>
internal enum EtcdVersion
{
    /// <summary>The servers behave as Vigil does.</summary>
    None,

    /// <summary>etcd 3.4.23, whose requested progress can overtake events.</summary>
    Etcd34,

    /// <summary>etcd 3.5.22, whose version number shows that progress follows the events.</summary>
    Etcd35,

    /// <summary>etcd 3.6, which has a storage version, and gives its status only to root.</summary>
    Etcd36,
}
