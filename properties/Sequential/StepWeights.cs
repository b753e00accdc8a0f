namespace Vigil.Properties.Sequential;

/// <summary>The relative frequencies of the steps between bursts of writes. Each is at least 1.</summary>
internal sealed record StepWeights(int Requests, int Watches, int Compactions);
