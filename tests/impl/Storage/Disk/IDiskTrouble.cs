namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>Causes the troubles of a disk. Each lasts until the result is disposed.</summary>
internal interface IDiskTrouble
{
    /// <summary>Lets every sync, of a file or of the names, fail as on a broken device.</summary>
    IDisposable FailSyncs();

    /// <summary>Lets every sync wait.</summary>
    IDisposable Freeze();

    /// <summary>Fills the disk.</summary>
    IDisposable Fill();

    /// <summary>Lets every change fail, as on a file system that is read-only.</summary>
    IDisposable RefuseChanges();

    /// <summary>Lets every change of one file fail, as without a permission.</summary>
    IDisposable Deny(string name);
}
