using Vigil.Sim.Engine;

namespace Vigil.Sim.Testing;

/// <summary>Declares the actions and the properties of a system. Each method returns a new search.</summary>
/// <remarks>
/// An exception from an action or from a task of the system is a violation. An action that returns an incomplete task
/// continues beside later actions, and must be able to finish. Conditions must not change the system.
/// </remarks>
/// <typeparam name="T">The system.</typeparam>
public sealed class StateSearch<T> : StateSearch
    where T : class
{
    private const int MaxGoals = 32;
    private static readonly string[] NoArgument = [""];

    private readonly Declarations<T> _declared;

    internal StateSearch(Declarations<T> declared) => _declared = declared;

    /// <summary>Adds an action that can happen at any time, or never, such as a request or a fault.</summary>
    /// <param name="name">The name that traces show.</param>
    /// <param name="run">Takes the action.</param>
    public StateSearch<T> Action(string name, Action<T> run) => Action(name, AsAsync(run));

    /// <inheritdoc cref="Action(string, Action{T})"/>
    public StateSearch<T> Action(string name, Func<T, Task> run) => Add(name, isFair: false, run);

    /// <summary>Adds an action that the search takes with each of its possible arguments.</summary>
    /// <typeparam name="TArgument">The type of the argument, whose text traces show.</typeparam>
    /// <param name="name">The name that traces show.</param>
    /// <param name="arguments">Returns the arguments that a state allows, always in the same order.</param>
    /// <param name="run">Takes the action.</param>
    public StateSearch<T> Action<TArgument>(
        string name, Func<T, IEnumerable<TArgument>> arguments, Action<T, TArgument> run) =>
        Action(name, arguments, AsAsync(run));

    /// <inheritdoc cref="Action{TArgument}(string, Func{T, IEnumerable{TArgument}}, Action{T, TArgument})"/>
    public StateSearch<T> Action<TArgument>(
        string name, Func<T, IEnumerable<TArgument>> arguments, Func<T, TArgument, Task> run) =>
        Add(name, isFair: false, arguments, run);

    /// <summary>Adds an action that eventually happens while it is possible, such as a delivery.</summary>
    /// <remarks>Use <see cref="When"/> to say when it is possible. Continuations and timers are always fair.</remarks>
    /// <inheritdoc cref="Action(string, Action{T})"/>
    public StateSearch<T> FairAction(string name, Action<T> run) => FairAction(name, AsAsync(run));

    /// <inheritdoc cref="FairAction(string, Action{T})"/>
    public StateSearch<T> FairAction(string name, Func<T, Task> run) => Add(name, isFair: true, run);

    /// <summary>Adds a fair action that the search takes with each of its possible arguments.</summary>
    /// <inheritdoc cref="Action{TArgument}(string, Func{T, IEnumerable{TArgument}}, Action{T, TArgument})"/>
    public StateSearch<T> FairAction<TArgument>(
        string name, Func<T, IEnumerable<TArgument>> arguments, Action<T, TArgument> run) =>
        FairAction(name, arguments, AsAsync(run));

    /// <inheritdoc cref="FairAction{TArgument}(string, Func{T, IEnumerable{TArgument}}, Action{T, TArgument})"/>
    public StateSearch<T> FairAction<TArgument>(
        string name, Func<T, IEnumerable<TArgument>> arguments, Func<T, TArgument, Task> run) =>
        Add(name, isFair: true, arguments, run);

    /// <summary>Limits how often a path takes the action that was added last. By default, there is no limit.</summary>
    /// <param name="count">The number of times, at least 0.</param>
    /// <exception cref="InvalidOperationException">No action was added.</exception>
    public StateSearch<T> AtMost(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return ChangeLast(action => action with { MaxCount = count });
    }

    /// <summary>Restricts the action that was added last to the states that meet a condition.</summary>
    /// <exception cref="InvalidOperationException">No action was added.</exception>
    public StateSearch<T> When(Func<T, bool> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        return ChangeLast(last => last with { IsEnabled = system => last.IsEnabled(system) && condition(system) });
    }

    /// <summary>Allows the action that was added last to wait forever, as a consumer of an empty queue does.</summary>
    /// <remarks>Otherwise, an action that can never finish is a deadlock.</remarks>
    /// <exception cref="InvalidOperationException">No action was added.</exception>
    public StateSearch<T> MayWait() => ChangeLast(static action => action with { MayWait = true });

    /// <summary>Adds an invariant, which must hold in every state.</summary>
    /// <param name="name">The name that reports show.</param>
    /// <param name="holds">The condition.</param>
    public StateSearch<T> Always(string name, Func<T, bool> holds) => With(declared => declared with
    {
        Invariants = declared.Invariants.Add(ToCheck(name, holds, "The invariant doesn't hold after the last step.")),
    });

    /// <summary>Adds a situation that some state must show, so that the search doesn't pass vacuously.</summary>
    /// <inheritdoc cref="Always"/>
    public StateSearch<T> Sometimes(string name, Func<T, bool> holds)
    {
        ArgumentNullException.ThrowIfNull(holds);
        return With(declared => declared with { Situations = declared.Situations.Add((name, holds)) });
    }

    /// <summary>Adds a situation that some path must report with <see cref="StateWorld.Reach"/>.</summary>
    /// <param name="name">The name of the situation.</param>
    public StateSearch<T> Sometimes(string name) =>
        With(declared => declared with { Situations = declared.Situations.Add((name, null)) });

    /// <summary>Requires that fair actions always come to an end, and that a condition holds there.</summary>
    /// <remarks>For a system that polls or has a periodic timer, use <see cref="Eventually"/> instead.</remarks>
    /// <inheritdoc cref="Always"/>
    public StateSearch<T> AtRest(string name, Func<T, bool> holds) => With(declared => declared with
    {
        AtRest = declared.AtRest.Add(ToCheck(name, holds, "No fair action is left, but the condition doesn't hold.")),
    });

    /// <summary>Requires that from every state, fair actions alone eventually make a condition true.</summary>
    /// <remarks>
    /// A cycle in which the condition stays false is a livelock, unless it postpones a fair step forever.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The search already has 32 such conditions.</exception>
    /// <inheritdoc cref="Always"/>
    public StateSearch<T> Eventually(string name, Func<T, bool> holds) => _declared.Goals.Length == MaxGoals
        ? throw new InvalidOperationException($"A search has at most {MaxGoals} conditions of Eventually.")
        : With(declared => declared with
        {
            Goals = declared.Goals.Add(ToCheck(name, holds, "The condition doesn't hold.")),
        });

    /// <summary>Leaves out of the state what doesn't affect behavior, such as a counter or a logger.</summary>
    /// <remarks>For <see cref="TimeProvider"/>, the time stands still, and any pending timer can fire next.</remarks>
    /// <typeparam name="TOwner">The type that declares the fields.</typeparam>
    /// <param name="fields">The names of fields or auto-properties; none to leave out the whole type.</param>
    /// <exception cref="ArgumentException">The type declares no field with one of the names.</exception>
    public StateSearch<T> Ignore<TOwner>(params string[] fields)
    {
        ArgumentNullException.ThrowIfNull(fields);
        if (typeof(TOwner) == typeof(TimeProvider) && fields.Length == 0)
        {
            return With(static declared => declared with { IgnoresTime = true });
        }

        var rules = fields.Length == 0
            ? new HashRules(_declared.Rules) { ConstantTypes = [typeof(TOwner)] }
            : new HashRules(_declared.Rules) { IgnoredFields = [(typeof(TOwner), [.. fields])] };
        return rules.UnknownFields.Except(_declared.Rules.UnknownFields).FirstOrDefault() is { } unknown
            ? throw new ArgumentException(
                $"There is no field {unknown}. Name the type that declares it.", nameof(fields))
            : With(declared => declared with { Rules = rules });
    }

    /// <summary>Changes the declarations in ways that only Vigil's own searches need.</summary>
    internal StateSearch<T> With(Func<Declarations<T>, Declarations<T>> change) => new(change(_declared));

    /// <inheritdoc/>
    internal override StateSpace CreateSpace() => new DeclaredSpace<T>(_declared);

    private static Func<T, StateViolation?> ToCheck(string name, Func<T, bool> holds, string message)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(holds);
        return system => holds(system) ? null : new StateViolation(name, Guarantee: "", message);
    }

    private static Func<T, Task> AsAsync(Action<T> run)
    {
        ArgumentNullException.ThrowIfNull(run);
        return system =>
        {
            run(system);
            return Task.CompletedTask;
        };
    }

    private static Func<T, TArgument, Task> AsAsync<TArgument>(Action<T, TArgument> run)
    {
        ArgumentNullException.ThrowIfNull(run);
        return (system, argument) =>
        {
            run(system, argument);
            return Task.CompletedTask;
        };
    }

    private StateSearch<T> Add(string name, bool isFair, Func<T, Task> run)
    {
        ArgumentNullException.ThrowIfNull(run);
        return Add(name, isFair, static _ => NoArgument, (system, _) => run(system));
    }

    private StateSearch<T> Add<TArgument>(
        string name, bool isFair, Func<T, IEnumerable<TArgument>> arguments, Func<T, TArgument, Task> run)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(arguments);
        ArgumentNullException.ThrowIfNull(run);
        var action = new DeclaredAction<T>(
            name,
            isFair,
            system => arguments(system).Count(),
            (system, index) => $"{name} {arguments(system).ElementAt(index)}".TrimEnd(),
            (system, index) => run(system, arguments(system).ElementAt(index)));
        return With(declared => declared with { Actions = declared.Actions.Add(action) });
    }

    private StateSearch<T> ChangeLast(Func<DeclaredAction<T>, DeclaredAction<T>> change) =>
        _declared.Actions is [.., var last]
            ? With(declared => declared with
            {
                Actions = declared.Actions.SetItem(declared.Actions.Length - 1, change(last)),
            })
            : throw new InvalidOperationException("This call applies to the last action. Add an action before it.");
}
