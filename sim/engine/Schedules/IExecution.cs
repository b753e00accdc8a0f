namespace Vigil.Sim.Engine;

/// <summary>An execution that has ended, as far as searching and shrinking need it.</summary>
internal interface IExecution
{
    /// <summary>The choices that were made.</summary>
    IReadOnlyList<Choice> Choices { get; }

    /// <summary>A hash of everything that was chosen and observed.</summary>
    ulong Hash { get; }

    /// <summary>Whether the execution was abandoned, because it exceeded its limits of real time or memory.</summary>
    bool IsRunaway => false;

    /// <summary>The effort to read its story; the first number counts most.</summary>
    (int, int) Size { get; }
}
