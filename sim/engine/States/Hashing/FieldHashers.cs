using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Compiles functions that hash fields and items. Reflection would be too slow for every step.</summary>
internal sealed class FieldHashers(HashRules rules)
{
    private static readonly ParameterExpression Hasher = Expression.Parameter(typeof(HeapHasher));

    /// <summary>Compiles a function that hashes the fields of an object.</summary>
    /// <exception cref="NotSupportedException">The type has a field that can't be hashed.</exception>
    public Action<HeapHasher, object> ForFields(Type type)
    {
        var untyped = Expression.Parameter(typeof(object));
        var typed = Expression.Variable(type);
        var cast = Expression.Assign(typed, Expression.Convert(untyped, type));
        var body = Expression.Block([typed], cast, type.IsValueType ? AddValue(typed) : AddFields(typed));
        return Expression.Lambda<Action<HeapHasher, object>>(body, Hasher, untyped).Compile();
    }

    /// <summary>Compiles a function that hashes the items of a collection, in the order of their enumeration.</summary>
    public Action<HeapHasher, object> ForItems(Type itemType)
    {
        var generic = new Func<Action<HeapHasher, object>>(ForItems<object>).Method.GetGenericMethodDefinition();
        return generic.MakeGenericMethod(itemType).CreateDelegate<Func<Action<HeapHasher, object>>>(this)();
    }

    private Action<HeapHasher, object> ForItems<T>()
    {
        var parameter = Expression.Parameter(typeof(T));
        var addItem = Expression.Lambda<Action<HeapHasher, T>>(AddValue(parameter), Hasher, parameter).Compile();
        return (hasher, collection) =>
        {
            // An array with several dimensions has no generic interface.
            var items = collection as IReadOnlyCollection<T> ?? [.. ((Array)collection).Cast<T>()];
            var count = items.Count;
            hasher.AddNumber(count);
            if (count > 0)
            {
                foreach (var item in items)
                {
                    addItem(hasher, item);
                }
            }
        };
    }

    private BlockExpression AddFields(Expression owner)
    {
        var fields = new List<FieldInfo>();
        for (var type = owner.Type; type is not null; type = type.BaseType)
        {
            fields.AddRange(rules.HashedFieldsOf(type));
        }

        return fields.Find(static field => field.FieldType.IsPointer || field.IsDefined(typeof(FixedBufferAttribute)))
            is { } unreadable
            ? throw new NotSupportedException(
                $"A state search can't read the field {unreadable.Name} of {unreadable.DeclaringType}. If the object "
                + "that has it doesn't affect behavior, leave it out with Ignore.")
            : Expression.Block(typeof(void), fields.Select(field => AddField(Expression.Field(owner, field), field)));
    }

    private Expression AddField(Expression value, FieldInfo field) =>
        rules.All(static its => its.Unordered).Any(selects => selects(field))
            ? Expression.Call(
                Hasher,
                field.FieldType.GenericTypeArguments is [_] ? nameof(HeapHasher.AddSet) : nameof(HeapHasher.AddMap),
                field.FieldType.GenericTypeArguments,
                value)
            : AddValue(value);

    private Expression AddValue(Expression value) => value.Type switch
    {
        var type when rules.IsConstant(type) => Expression.Empty(),
        var type when FindStructRule(type) is { } rule => Expression.Call(rule.Method, Hasher, value),
        var type when type.GetCustomAttribute<InlineArrayAttribute>() is { } inline => AddInline(value, inline.Length),
        { IsPrimitive: true } or { IsEnum: true } => Call(nameof(HeapHasher.AddNumber), ToNumber(value)),
        { IsValueType: true } => AddFields(value),
        _ => Call(nameof(HeapHasher.AddObject), value),
    };

    private Delegate? FindStructRule(Type type) =>
        rules.All(static its => its.Structs)
            .FirstOrDefault(rule => rule.Method.GetParameters()[1].ParameterType == type);

    private BlockExpression AddInline(Expression array, int length)
    {
        var itemAt = new Func<int, int, int>(ItemAt<int, int>).Method.GetGenericMethodDefinition()
            .MakeGenericMethod(array.Type, array.Type.GetFields(HashRules.Declared)[0].FieldType);
        return Expression.Block(
            Enumerable.Range(0, length).Select(i => AddValue(Expression.Call(itemAt, array, Expression.Constant(i)))));
    }

    private static TItem ItemAt<TArray, TItem>(TArray array, int index) =>
        Unsafe.Add(ref Unsafe.As<TArray, TItem>(ref array), index);

    private static Expression ToNumber(Expression value) => Type.GetTypeCode(value.Type) switch
    {
        TypeCode.Boolean => Expression.Condition(value, Expression.Constant(1L), Expression.Constant(0L)),
        TypeCode.Single or TypeCode.Double => Expression.Call(
            new Func<double, long>(BitConverter.DoubleToInt64Bits).Method, Expression.Convert(value, typeof(double))),
        _ when value.Type == typeof(nuint) =>
            Expression.Convert(Expression.Convert(value, typeof(ulong)), typeof(long)),
        _ => Expression.Convert(value, typeof(long)),
    };

    private static MethodCallExpression Call(string method, Expression argument) =>
        Expression.Call(Hasher, method, typeArguments: null, argument);
}
