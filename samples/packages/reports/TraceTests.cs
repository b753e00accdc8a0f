using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Xunit;

namespace Vigil.Samples.Packages.Reports;

/// <summary>
/// github.com/JamesNK/Newtonsoft.Json/issues/1279: threads that share a trace writer damage its queue of messages.
/// </summary>
public sealed class TraceTests
{
    [Fact]
    public async Task A_shared_trace_has_the_messages_of_both_callers()
    {
        var alone = new MemoryTraceWriter();
        var shared = new MemoryTraceWriter();
        Serialize(alone);
        await Task.WhenAll(Task.Run(() => Serialize(shared)), Task.Run(() => Serialize(shared)));
        Assert.Equal(2 * alone.GetTraceMessages().Count(), shared.GetTraceMessages().Count(text => text is not null));
    }

    private static string Serialize(ITraceWriter trace) =>
        JsonConvert.SerializeObject(new { Name = "tea" }, new JsonSerializerSettings { TraceWriter = trace });
}
