using FsCheck.Fluent;

namespace Vigil.Sim.Concurrency;

/// <summary>A declared operation.</summary>
/// <param name="Source">Its name, or the source text of its lambda.</param>
/// <param name="Function">Takes the instance, the arguments, and optionally a cancellation token.</param>
/// <param name="Parameters">The generated parameters.</param>
internal sealed record Operation(string Source, Function Function, Parameter[] Parameters)
{
    /// <summary>Lets time pass until the next timer, or else for a generated number of milliseconds.</summary>
    public static readonly Operation TimeStep = new(
        "time passes",
        new Function(static (object _, int milliseconds) => milliseconds),
        [Parameter.Of(Gen.Elements(30, 2_000, 120_000, 7_200_000))]);

    /// <summary>The position among the declared operations, from 1.</summary>
    public int Number { get; init; }

    /// <summary>The type of the earlier result that it takes after the instance; null for none.</summary>
    public Type? TakenResult { get; init; }

    /// <summary>Whether it is <see cref="TimeStep"/>.</summary>
    public bool IsTimeStep => ReferenceEquals(this, TimeStep);

    /// <summary>The only thread that may call it, from 1; null for any thread.</summary>
    public int? Thread { get; init; }

    /// <summary>Whether it runs only at the end of each scenario.</summary>
    public bool IsFinal { get; init; }

    /// <summary>The function for the model; null to use <see cref="Function"/>.</summary>
    public Function? Model { get; init; }

    /// <summary>Whether it takes a cancellation token.</summary>
    public bool IsCancelable => TakenResult is null && Function.Parameters.Length > 1 + Parameters.Length;

    /// <summary>Whether another operation can take its results as a type.</summary>
    public bool Produces(Type type) =>
        !IsTimeStep && !IsFinal && Function.Result != typeof(void) && Function.Result.IsAssignableTo(type);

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
