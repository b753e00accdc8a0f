namespace Vigil.Sim.Engine;

/// <summary>The position of an event in everything that was recorded of an execution.</summary>
/// <param name="Seq">The number of the latest history entry at that time.</param>
/// <param name="Order">Orders messages and history entries among each other; no two have the same.</param>
/// <param name="Choices">The number of choices made so far.</param>
/// <param name="At">The virtual time.</param>
internal readonly record struct LogPlace(long Seq, int Order, int Choices, TimeSpan At);
