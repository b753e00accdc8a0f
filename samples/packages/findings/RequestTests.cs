using Proto;
using Xunit;

namespace Vigil.Samples.Packages.Findings;

/// <summary>Proto.Actor 1.8.0: the response to a canceled request is delivered to the next caller.</summary>
/// <remarks>
/// <para>
/// Cause, in SharedFuture.cs after release 1.6.0: a response finds its request's slot (line 120). A cancellation then
/// frees the slot (line 163), and the next request takes it (line 287). Only now does the response read
/// CompletionSource (line 127). SendSystemMessage and Cancel have the same order of steps. A wrong response also
/// occurred in a loop on an unmodified runtime. https://github.com/asynkron/protoactor-dotnet/issues/1967 might have
/// the same cause.
/// </para>
/// <para>
/// Proposed fix (untested): read CompletionSource first, then compare the request's number, and then complete the
/// source that was read.
/// </para>
/// </remarks>
public class RequestTests
{
    [Fact]
    public async Task A_response_goes_to_its_own_request()
    {
        await using var system = new ActorSystem();
        var echo = system.Root.Spawn(Props.FromFunc(static context =>
        {
            if (context.Message is string text)
            {
                context.Respond(text);
            }

            return Task.CompletedTask;
        }));
        using var impatient = new CancellationTokenSource();
        await Task.WhenAll(Task.Run(AskTwiceAsync), Task.Run(impatient.Cancel));

        async Task AskTwiceAsync()
        {
            await AskAsync("first", impatient.Token);
            await AskAsync("second", CancellationToken.None);
        }

        async Task AskAsync(string question, CancellationToken stop)
        {
            try
            {
                Assert.Equal(question, await system.Root.RequestAsync<string>(echo, question, stop));
            }
            catch (Exception given) when (given is TimeoutException or ArgumentException)
            {
                // The request was canceled, before or after it was sent.
            }
        }
    }
}
