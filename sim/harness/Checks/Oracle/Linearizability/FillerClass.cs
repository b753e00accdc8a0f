using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// A class of unknown writes that can't be distinguished, so that only the first unused one needs to be tried.
/// </summary>
/// <param name="request">A representative request.</param>
/// <param name="component">The component of the keys it touches; see <see cref="Fillers"/>.</param>
/// <param name="latest">The last revision at which one of the writes can have been applied.</param>
internal sealed class FillerClass(Request request, int component, long latest = long.MaxValue)
{
    private readonly List<int> _operations = [];
    private int _firstFree;

    /// <summary>True for plain deletes.</summary>
    public bool IsDelete { get; } = request is DeleteRangeRequest;

    /// <summary>True for plain puts.</summary>
    public bool IsPut { get; } = request is PutRequest;

    /// <summary>The component of the keys that the writes touch.</summary>
    public int Component { get; } = component;

    /// <summary>Adds an operation. Operations must be added in order of invocation.</summary>
    public void Add(int operation) => _operations.Add(operation);

    /// <summary>
    /// True when some write of the class, used or not, was called early enough and returned late enough to have
    /// created the revision.
    /// </summary>
    public bool IsPossible(long revision, long[] earliest) =>
        revision <= latest && earliest[_operations[0]] < revision;

    /// <summary>Takes the first unused operation that can have created the revision; −1 when there is none.</summary>
    public int Take(long revision, long[] earliest, bool[] isUsed)
    {
        for (var i = _firstFree; i < _operations.Count && revision <= latest; i++)
        {
            var operation = _operations[i];
            if (earliest[operation] >= revision)
            {
                break;
            }

            if (!isUsed[operation])
            {
                isUsed[operation] = true;
                _firstFree = i == _firstFree ? i + 1 : _firstFree;
                return operation;
            }
        }

        return -1;
    }

    /// <summary>Returns an operation taken before, so that it can be used again.</summary>
    public void GiveBack(int operation, bool[] isUsed)
    {
        isUsed[operation] = false;
        _firstFree = Math.Min(_firstFree, _operations.BinarySearch(operation));
    }
}
