namespace Vigil.Properties.Sequential;

/// <summary>The upper bounds of the sizes in a case.</summary>
/// <param name="Writes">The number of writes in one step.</param>
/// <param name="Keys">The number of keys.</param>
/// <param name="Watches">The number of watches that one step starts.</param>
/// <param name="ValueBytes">The size of a value.</param>
internal sealed record MaxSizes(int Writes, int Keys, int Watches, int ValueBytes);
