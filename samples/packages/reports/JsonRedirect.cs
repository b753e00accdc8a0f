using System.Runtime.CompilerServices;
using Newtonsoft.Json;

namespace Vigil.Samples.Packages.Reports;

/// <summary>
/// Not a test. StreamJsonRpc asks for Newtonsoft.Json 13, while <see cref="TraceTests"/> needs 10.0.2 to fail. This
/// gives it the old one, which is enough, since <see cref="CallbackTests"/> sends MessagePack.
/// </summary>
internal static class JsonRedirect
{
    [ModuleInitializer]
    internal static void Install() => AppDomain.CurrentDomain.AssemblyResolve += (_, wanted) =>
        wanted.Name.StartsWith("Newtonsoft.Json,", StringComparison.Ordinal) ? typeof(JsonConvert).Assembly : null;
}
