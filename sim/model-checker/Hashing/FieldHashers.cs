using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Core;

namespace Vigil.Sim.ModelChecker;

/// <summary>Compiles functions that hash fields and items. Reflection would be too slow for every step.</summary>
internal static class FieldHashers
{
    private static readonly ParameterExpression Hasher = Expression.Parameter(typeof(HeapHasher));

    /// <summary>Compiles a function that hashes the fields of an object.</summary>
    /// <exception cref="NotSupportedException">The type has a field that can't be hashed.</exception>
    public static Action<HeapHasher, object> ForFields(Type type)
    {
        var untyped = Expression.Parameter(typeof(object));
        var typed = Expression.Variable(type);
        var cast = Expression.Assign(typed, Expression.Convert(untyped, type));
        var body = Expression.Block([typed], cast, type.IsValueType ? AddValue(typed) : AddFields(typed));
        return Expression.Lambda<Action<HeapHasher, object>>(body, Hasher, untyped).Compile();
    }

    /// <summary>Compiles a function that hashes the items of a collection, in the order of their enumeration.</summary>
    public static Action<HeapHasher, object> ForItems(Type itemType)
    {
        var generic = new Func<Action<HeapHasher, object>>(ForItems<object>).Method.GetGenericMethodDefinition();
        return generic.MakeGenericMethod(itemType).CreateDelegate<Func<Action<HeapHasher, object>>>()();
    }

    private static Action<HeapHasher, object> ForItems<T>()
    {
        var parameter = Expression.Parameter(typeof(T));
        var addItem = Expression.Lambda<Action<HeapHasher, T>>(AddValue(parameter), Hasher, parameter).Compile();
        return (hasher, collection) =>
        {
            var items = (IReadOnlyCollection<T>)collection;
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

    private static BlockExpression AddFields(Expression owner)
    {
        var fields = new List<FieldInfo>();
        for (var type = owner.Type; type is not null; type = type.BaseType)
        {
            fields.AddRange(IgnoredFields.HashedFieldsOf(type));
        }

        return Expression.Block(typeof(void), fields.Select(field => AddValue(Expression.Field(owner, field))));
    }

    private static Expression AddValue(Expression value) => value.Type switch
    {
        var type when IgnoredFields.IsConstant(type) => Expression.Empty(),
        var type when type.IsPointer || type.IsDefined(typeof(InlineArrayAttribute)) =>
            throw new NotSupportedException($"The state hash can't read {value} of type {type}. Extend FieldHashers."),
        var type when type == typeof(Bytes) => Call(nameof(HeapHasher.AddBytes), value),
        var type when type == typeof(ReadOnlyMemory<byte>) => Call(nameof(HeapHasher.AddMemory), value),
        { IsPrimitive: true } or { IsEnum: true } => Call(nameof(HeapHasher.AddNumber), ToNumber(value)),
        { IsValueType: true } => AddFields(value),
        _ => Call(nameof(HeapHasher.AddObject), value),
    };

    private static Expression ToNumber(Expression value) => Type.GetTypeCode(value.Type) switch
    {
        TypeCode.Boolean => Expression.Condition(value, Expression.Constant(1L), Expression.Constant(0L)),
        TypeCode.Single or TypeCode.Double => Expression.Call(
            new Func<double, long>(BitConverter.DoubleToInt64Bits).Method, Expression.Convert(value, typeof(double))),
        _ => Expression.Convert(value, typeof(long)),
    };

    private static MethodCallExpression Call(string method, Expression argument) =>
        Expression.Call(Hasher, method, typeArguments: null, argument);
}
