namespace Vigil.Sim.Concurrency;

/// <summary>A declared operation.</summary>
/// <param name="Source">Its name, or the source text of its lambda.</param>
/// <param name="Function">Takes the instance, the arguments, and optionally a cancellation token.</param>
/// <param name="Parameters">The generated parameters.</param>
internal sealed record Operation(string Source, Function Function, Parameter[] Parameters)
{
    /// <summary>The only thread that may call it, from 1; null for any thread.</summary>
    public int? Thread { get; init; }

    /// <summary>Whether it runs only at the end of each scenario.</summary>
    public bool IsFinal { get; init; }

    /// <summary>The function for the model; null to use <see cref="Function"/>.</summary>
    public Function? Model { get; init; }

    /// <summary>Whether it takes a cancellation token.</summary>
    public bool IsCancelable => Function.Parameters.Length > 1 + Parameters.Length;

    /// <summary>Checks that the operation can be called on the model.</summary>
    /// <param name="modelType">The type of the model; null if there is no model.</param>
    /// <exception cref="InvalidOperationException">It cannot be called.</exception>
    public void ValidateModel(Type? modelType)
    {
        if (modelType is null)
        {
            if (Model is not null)
            {
                throw new InvalidOperationException("ModeledBy needs a model. Declare the model with WithModel.");
            }

            return;
        }

        Type[] given = [modelType, .. Function.Parameters.Skip(1)];
        var taken = (Model ?? Function).Parameters;
        var typesFit = given.Zip(taken).All(static pair => pair.First.IsAssignableTo(pair.Second));
        if (taken.Length != given.Length || !typesFit)
        {
            var types = string.Join(", ", given.Select(static type => type.Name.Split('`')[0]));
            throw new InvalidOperationException(
                $"The operation `{Source}` cannot be called on the model. Follow it with ModeledBy and a lambda that "
                + $"takes ({types}).");
        }
    }
}
