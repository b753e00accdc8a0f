namespace Vigil.Properties.Store;

/// <summary>Marks an integer that <see cref="Records"/> shrinks toward 1.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SizeAttribute : Attribute;
