namespace Vigil.Sim.Engine;

/// <summary>Finds the strongly connected components of a graph, by Tarjan's algorithm without recursion.</summary>
internal static class StrongComponents
{
    /// <summary>Returns a number for each node. Nodes have the same number if each can reach the other.</summary>
    /// <param name="count">The number of nodes.</param>
    /// <param name="targetsOf">Lists the targets of a node's edges.</param>
    public static int[] Of(int count, Func<int, IEnumerable<int>> targetsOf)
    {
        // A node is numbered from 1 when it is entered. It gets a negative number when its component is complete.
        var numbers = new int[count];
        var (path, open) = (new Stack<(int Node, int Lowest, IEnumerator<int> Targets)>(), new Stack<int>());
        for (var root = 0; root < count; root++)
        {
            Enter(root);
            while (path.TryPop(out var top))
            {
                if (top.Targets.MoveNext())
                {
                    path.Push(top);
                    Enter(top.Targets.Current);
                }
                else if (top.Lowest < numbers[top.Node])
                {
                    Lower(top.Lowest);
                }
                else
                {
                    while (numbers[top.Node] > 0)
                    {
                        numbers[open.Pop()] = ~top.Node;
                    }
                }
            }
        }

        return numbers;

        void Enter(int node)
        {
            if (numbers[node] == 0)
            {
                open.Push(node);
                path.Push((node, numbers[node] = open.Count, targetsOf(node).GetEnumerator()));
            }
            else if (numbers[node] > 0)
            {
                Lower(numbers[node]);
            }
        }

        void Lower(int number)
        {
            var top = path.Pop();
            path.Push(top with { Lowest = Math.Min(top.Lowest, number) });
        }
    }
}
