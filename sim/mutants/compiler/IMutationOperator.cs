using Microsoft.CodeAnalysis;

namespace Vigil.Sim.Mutants;

/// <summary>A mutation operator, which proposes changes for one syntax node at a time.</summary>
internal interface IMutationOperator
{
    /// <summary>Whether its changes affect the synchronization of threads.</summary>
    bool IsConcurrency => false;

    /// <summary>Returns the changes for a node, excluding those for its descendants.</summary>
    /// <param name="node">A node of executable code.</param>
    /// <param name="model">The semantic model of the file.</param>
    IEnumerable<Change> Of(SyntaxNode node, SemanticModel model);
}
