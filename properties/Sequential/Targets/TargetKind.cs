namespace Vigil.Properties.Sequential.Targets;

/// <summary>The API that a sequential case calls.</summary>
internal enum TargetKind
{
    Core,
    EmbeddedInMemory,
    EmbeddedOnDisk,
    Client,
}
