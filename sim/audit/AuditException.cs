namespace Vigil.Sim.Audit;

/// <summary>An audit can't be run as requested. The message says what is wrong, where, and what to do.</summary>
internal sealed class AuditException(string message, Exception? inner = null) : Exception(message, inner);
