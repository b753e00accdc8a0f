using System.Reflection;
using Vigil.Sim.RaceFinder;
using Xunit.Sdk;

namespace Vigil.Tests.Support;

/// <summary>On Windows, makes the async tests of an assembly resume on the thread pool.</summary>
/// <remarks>
/// By default, xunit starts a thread for each continuation. If a socket operation completes while the thread that
/// started it exits, Wine reports success without any data.
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class ResumesOnThreadPoolAttribute : BeforeAfterTestAttribute
{
    public override void Before(MethodInfo methodUnderTest)
    {
        if (OperatingSystem.IsWindows() && !TestSearch.IsRunning)
        {
            SynchronizationContext.SetSynchronizationContext(new SynchronizationContext());
        }
    }
}
