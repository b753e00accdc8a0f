namespace Vigil.Seams;

/// <summary>Marks a point at which an encoder can pause, until the client has read the output so far.</summary>
internal readonly struct WriteStep;
