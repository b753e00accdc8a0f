namespace Vigil.Storage;

/// <summary>The stages through which a file of values passes before it is deleted.</summary>
internal enum DeletionStage
{
    /// <summary>No manifest without the file has been seen.</summary>
    InUse,

    /// <summary>The file waits for whoever flushed it, who may still save a manifest that names it.</summary>
    Unnamed,

    /// <summary>No manifest will name the file again. It waits for the readers that found it in the index.</summary>
    Retired,
}
