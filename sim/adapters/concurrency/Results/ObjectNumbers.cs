namespace Vigil.Sim.Concurrency.Results;

/// <summary>Numbers the returned objects of a run by their first appearance, which shows what results share.</summary>
internal sealed class ObjectNumbers
{
    private readonly Dictionary<object, int> _numbers = new(ReferenceEqualityComparer.Instance);

    /// <summary>Returns the numbers of the objects in a result.</summary>
    public int[] Of(CallResult result) => [.. (result.Snapshot?.Objects ?? []).Select(NumberOf)];

    private int NumberOf(object value)
    {
        _numbers.TryAdd(value, _numbers.Count + 1);
        return _numbers[value];
    }
}
