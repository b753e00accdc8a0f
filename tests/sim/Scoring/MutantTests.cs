using System.Text.Json;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Vigil.Seams;
using Vigil.Sim.Cli;
using Vigil.Sim.Harness;
using Vigil.Sim.Mutants;
using Xunit;

namespace Vigil.Tests.Sim.Scoring;

/// <summary>
/// The changes that the mutation generator makes to code, and that ordinary builds contain none of them.
/// </summary>
[Trait("Category", "Slow")]
public sealed class MutantTests
{
    [Theory]
    [InlineData("return a < b;", "a < b -> a <= b", "a < b -> a >= b", "a < b -> false")]
    [InlineData("return a == b;", "a == b -> a != b", "a == b -> false")]
    [InlineData(
        "return a > 0 && b > 0;",
        "a > 0 && b > 0 -> a > 0 || b > 0",
        "a > 0 && b > 0 -> a > 0",
        "a > 0 && b > 0 -> b > 0",
        "a > 0 && b > 0 -> false",
        "a > 0 -> a >= 0",
        "a > 0 -> a <= 0",
        "0 -> 1",
        "b > 0 -> b >= 0",
        "b > 0 -> b <= 0",
        "0 -> 1")]
    [InlineData("Call(a, b); return true;", "Call(a, b); -> nothing", "(a, b) -> (b, a)")]
    [InlineData("return Math.Max(a, b) == 3;", "Math.Max(a, b) == 3 -> Math.Max(a, b) != 3",
        "Math.Max(a, b) == 3 -> false", "3 -> 4")]
    [InlineData("_sum += a; return true;", "_sum += a; -> nothing", "_sum += a; -> _sum -= a;")]
    [InlineData("_sum++; return true;", "_sum++; -> nothing", "_sum++; -> _sum--;")]
    [InlineData("while (true) { break; } return true;", "break; -> nothing")]
    [InlineData(
        "try { } finally { _list.Clear(); } return true;", "_list.Clear(); -> nothing")]
    [InlineData("return !_list.Contains(a);", "!_list.Contains(a) -> _list.Contains(a)", "!_list.Contains(a) -> false")]
    [InlineData("return _list.Slice(a, b).Count is 3;",
        "a -> (a) + 1", "a -> (a) - 1", "b -> (b) + 1", "b -> (b) - 1", "(a, b) -> (b, a)",
        "_list.Slice(a, b).Count is 3 -> !(_list.Slice(a, b).Count is 3)")]
    [InlineData("lock (this) { return; }", "this -> new object()", "return; -> nothing")]
    [InlineData("throw new InvalidOperationException($\"{a + b}\");")]
    public void The_generator_finds_every_mutation_of_an_expression_or_statement(string body, params string[] expected)
    {
        ArgumentNullException.ThrowIfNull(expected);
        Assert.Equal(
            expected.Order(StringComparer.Ordinal),
            Find(body).Select(found => Text(found.Mutant)).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("lock (this)", "this -> new object()", "Monitor.Exit(this); Monitor.Enter(this);")]
    [InlineData("using (_lock.Enter())", "_lock.Enter() -> nothing", "heldLock.Dispose(); _lock.Enter();")]
    public void A_critical_section_is_removed_split_and_narrowed(string header, string removal, string gap)
    {
        var found = Find($"{header} {{ _sum++; Wake(); }}", "void").Where(one => one.Mutant.IsConcurrency).ToList();

        Assert.Equal(
            [
                removal, "Wake(); -> in a second lock", "_sum++; -> before the lock", "Wake(); -> after the lock",
                "Wake(); -> nothing",
            ],
            found.Select(one => Text(one.Mutant)));
        var split = Assert.IsType<StatementEdit>(Assert.Single(found[1].Change.Edits));
        Assert.Contains($"_sum++; {{ {gap} }}Wake();", $"{split.After}", StringComparison.Ordinal);
    }

    [Fact]
    public void An_await_is_also_mutated_into_an_unawaited_call() =>
        Assert.Equal(
            ["await Task.Yield(); -> nothing", "await Task.Yield(); -> _ = Task.Yield();"],
            Find("await Task.Yield();", "async Task").Select(found => Text(found.Mutant)));

    [Fact]
    public void Identical_expressions_in_a_member_have_different_keys()
    {
        var keys = Find("Call(a, a); Call(a, a); return a == a;").Select(found => found.Mutant.Key).ToList();
        Assert.Equal(keys.Count, keys.Distinct().Count());
    }

    /// <summary>A mutant keeps its key when lines are inserted above it.</summary>
    [Fact]
    public void The_key_of_a_mutant_does_not_depend_on_preceding_lines() =>
        Assert.Equal(
            Find("return a < b;").Select(found => found.Mutant.Key),
            Find("\n\n// Above.\n return a < b;").Select(found => found.Mutant.Key));

    [Fact]
    public void The_writer_adds_a_switchable_branch_for_each_mutant()
    {
        var found = Find("if (a < b) { Call(a, b); } return true;");
        var root = found[0].Change.At.SyntaxTree.GetRoot();
        var text = new SwitchWriter(found).Visit(root)?.ToFullString() ?? "";
        Assert.Contains("MutantSwitch.IsOn(1) ? (a <= b) : (a < b)", text, StringComparison.Ordinal);
        Assert.All(found, one => Assert.Contains($"IsOn({one.Mutant.Id})", text, StringComparison.Ordinal));
    }

    /// <summary>
    /// The score has its own types, since a reference to the generator would add a dependency on the compiler.
    /// </summary>
    [Fact]
    public void The_score_reads_the_mutants_that_the_generator_writes()
    {
        var written = Find("return a < b;").Select(found => found.Mutant).ToList();
        var read = ScoreFolder.Parse<List<SourceMutant>>(JsonSerializer.Serialize(written));
        Assert.Equal(
            written,
            read.Select(one => new Mutant(
                one.Id,
                one.Key,
                one.Project,
                one.File,
                one.Line,
                one.Column,
                one.Member,
                one.Kind,
                one.Before,
                one.After)));
    }

    [Fact]
    public void An_ordinary_build_contains_no_mutants()
    {
        Assert.Null(MutantSwitch.Find());
        Assert.Null(typeof(Invariant).Assembly.GetType("Vigil.Seams.MutantSwitch"));
    }

    private static string Text(Mutant mutant) =>
        $"{mutant.Before} -> {(mutant.After.Length == 0 ? "nothing" : mutant.After)}";

    private static IReadOnlyList<(Mutant Mutant, Change Change)> Find(string body, string returns = "bool")
    {
        var tree = CSharpSyntaxTree.ParseText(
            $$"""
            using System;
            using System.Collections.Generic;
            using System.Threading.Tasks;
            class Code
            {
                private readonly List<int> _list = new();
                private static FileMode Mutants => default;
                private int _sum;
                private void Call(int first, int second) { }
                private {{returns}} Run(int a, int b) { {{body}} }
            }
            """);
        var compilation = CSharpCompilation.Create(
            "Code",
            [tree],
            [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        return new MutantFinder().Find(
            new SourceProject("Code", "code"), "Code.cs", tree.GetRoot(), compilation.GetSemanticModel(tree));
    }
}
