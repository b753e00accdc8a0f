namespace Vigil.Samples.Counter;

public sealed class VisitCounter
{
    private int _total;

    public int Total => _total;

    public void Add()
    {
        _total++;
    }
}
