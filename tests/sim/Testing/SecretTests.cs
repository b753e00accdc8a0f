using Vigil.Sim.Engine;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>A report contains no secret, and keeps everything else.</summary>
[Trait("Category", "Slow")]
public sealed class SecretTests
{
    private static readonly Secrets Known = new(
    [
        ("SHOP_API_KEY", "correcthorse"),
        ("STRIPE", "sk-test-8c1f0e7d5b3a41c2"),
        ("DATABASE", "Server=orders; Password=hunter22"),
        ("ASPNETCORE_ENVIRONMENT", "Development"),
        ("SERVICE_URL", "http://orders1:8080"),
        ("WORK", AppContext.BaseDirectory),
    ]);

    [Theory]
    [InlineData("_key = \"correcthorse\"", "_key = \"***\"")]
    [InlineData("Expected: \"sk-test-8c1f0e7\"···", "Expected: \"***\"···")]
    [InlineData("login with hunter22 fails", "login with *** fails")]
    [InlineData("GET /orders?sig=abc&page=2, lost", "GET /orders?sig=***&page=***, lost")]
    [InlineData("amqp://app:guest@queue/", "amqp://app:***@queue/")]
    [InlineData("{ \"name\": \"root\", \"password\": \"a b\" }", "{ \"name\": \"root\", \"password\": \"***\" }")]
    public void A_secret_is_masked(string text, string expected) => Assert.Equal(expected, Known.Mask(text));

    [Fact]
    public void Words_paths_and_addresses_stay()
    {
        var text = $"Development calls http://orders1:8080 in {AppContext.BaseDirectory}: put c/a=1, ok ? a=1 : b";
        Assert.Equal(text, Known.Mask(text));
    }

    [Fact]
    public void No_form_of_a_failure_has_the_secret()
    {
        var secret = $"{Guid.NewGuid():n}";
        Environment.SetEnvironmentVariable("SECRET_TESTS_TOKEN", secret);
        var failure = Simulation.Search(new() { Executions = 1 }, world =>
        {
            world.Note($"logs in with {secret}");
            throw new InvalidOperationException($"{secret} is rejected.");
        }).Failure!;

        Assert.All(
            [$"{failure}", failure.ToPage(), failure.Schedule.Write()],
            text => Assert.DoesNotContain(secret, text, StringComparison.Ordinal));
        Assert.Contains("logs in with ***", $"{failure}", StringComparison.Ordinal);
    }
}
