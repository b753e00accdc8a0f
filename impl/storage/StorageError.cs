namespace Vigil.Storage;

/// <summary>Specifies why a data directory can't be used.</summary>
public enum StorageError
{
    /// <summary>A file is corrupt, missing or unreadable. Trying again does not help.</summary>
    Damaged,

    /// <summary>Another process or another store has the directory open. You can try again after it closes.</summary>
    InUse,

    /// <summary>The operation needs an empty directory, but the directory contains a store or other files.</summary>
    NotEmpty,

    /// <summary>The operation needs an existing store, but the directory contains none.</summary>
    NotFound,

    /// <summary>The directory has a newer format, or belongs to another member or to a larger cluster.</summary>
    Incompatible,
}
