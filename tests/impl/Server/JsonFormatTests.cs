using System.Text;
using Vigil.Api;
using Vigil.Server.Hosting.Gateway;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The JSON format of responses.</summary>
public sealed class JsonFormatTests
{
    /// <summary>Source: the response of etcd 3.4 to an alarm request.</summary>
    [Theory]
    [InlineData(1, """{"alarm":"NOSPACE"}""")]
    [InlineData(7, """{"alarm":7}""")]
    public void An_enum_value_is_a_name_or_else_a_number(int value, string expected)
    {
        var text = JsonFormat.Build(writer => JsonFormat.Write(writer, new AlarmMember { Alarm = (AlarmType)value }));

        Assert.Equal(expected, Encoding.UTF8.GetString(text.Span));
    }
}
