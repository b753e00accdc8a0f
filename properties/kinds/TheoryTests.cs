using Xunit;

namespace Vigil.Properties.Kinds;

/// <summary>A type without a text representation of its own.</summary>
/// <param name="number">Its number.</param>
public sealed class Odd(int number)
{
    /// <summary>Its number.</summary>
    public int Number { get; } = number;
}

/// <summary>Theories with different kinds of rows.</summary>
public class TheoryTests
{
    /// <summary>Two rows with the same text.</summary>
    public static TheoryData<Odd> Alike => [new Odd(1), new Odd(3)];

    /// <summary>A row whose text is different in each process.</summary>
    public static TheoryData<Guid> New => [Guid.NewGuid()];

    /// <summary>Rows whose source throws.</summary>
    public static TheoryData<int> Missing => throw new FileNotFoundException("There are no rows.");

    public static TheoryData<List<int>> Lists => new() { new List<int>() };

    [Theory]
    [MemberData(nameof(Lists))]
    public void Row_that_the_test_changes(List<int> list)
    {
        list.Add(1);
        Assert.Single(list);
    }

    /// <summary>The second row fails.</summary>
    [Theory]
    [InlineData(new[] { 1 })]
    [InlineData(new[] { 2 })]
    public void Array_argument(int[] row) => Assert.Equal([1], row);

    /// <summary>The second row fails, and has the same text as the first.</summary>
    [Theory]
    [MemberData(nameof(Alike))]
    public void Rows_with_the_same_text(Odd row) => Assert.Equal(1, row.Number);

    /// <summary>C# attributes can't have decimal constants.</summary>
    [Theory]
    [InlineData(9.99)]
    public void Number_converted_to_decimal(decimal price) => Assert.Equal(9.99m, price);

    /// <summary>Nor constants of these types.</summary>
    [Theory]
    [InlineData("6f9619ff-8b86-d011-b42d-00c04fc964ff", "2026-01-31")]
    public void Text_converted_to_Guid_and_DateTime(Guid id, DateTime day) =>
        Assert.Equal(("6f9619ff-8b86-d011-b42d-00c04fc964ff", 31), ($"{id}", day.Day));

    /// <summary>Any number of arguments.</summary>
    [Theory]
    [InlineData(3, 1, 2)]
    public void Params_array(int sum, params int[] parts) => Assert.Equal(sum, parts.Sum());

    /// <summary>Fewer arguments than parameters.</summary>
    [Theory]
    [InlineData(1)]
    public void Optional_parameter(int given, int other = 7) => Assert.Equal((1, 7), (given, other));

    /// <summary>The type argument is inferred from the row.</summary>
    [Theory]
    [InlineData("a")]
    public void Inferred_type_argument<T>(T given) => Assert.Equal((typeof(string), "a"), (typeof(T), $"{given}"));

    /// <summary>The row can't be identified by its text in another process.</summary>
    [Theory]
    [MemberData(nameof(New))]
    public void Row_with_a_different_text_in_each_process(Guid id) => Assert.NotEqual(Guid.Empty, id);

    /// <summary>Fails, but doesn't keep other tests from running.</summary>
    [Theory]
    [MemberData(nameof(Missing))]
    public void Row_source_that_throws(int row) => Assert.Equal(1, row);

    /// <summary>Both rows fail; their texts differ only in the first character.</summary>
    [Theory]
    [InlineData("+" + Long)]
    [InlineData("-" + Long)]
    public void Very_long_text(string text) => Assert.Empty(text);

    private const string Long =
        "There was nothing so very remarkable in that; nor did Alice think it so very much out of the way to hear the "
        + "Rabbit say to itself, Oh dear! Oh dear! I shall be late! when she thought it over afterwards, it occurred "
        + "to her that she ought to have wondered at this, but at the time it all seemed quite natural.";
}
