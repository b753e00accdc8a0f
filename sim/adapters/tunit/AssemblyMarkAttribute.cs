using System.ComponentModel;
using System.Reflection;
using TUnit.Core;
using TUnit.Core.Interfaces;

namespace Vigil.Simulation.TUnit;

/// <summary>Applies the <see cref="SimulatedAttribute"/> of an assembly to its tests.</summary>
/// <remarks>
/// <see cref="SimulatedAttribute"/> is a data source, and TUnit ignores the data sources of an assembly. The package
/// therefore adds this attribute to your test assembly. Don't use it in your code.
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AssemblyMarkAttribute : Attribute, ITestRegisteredEventReceiver
{
    int IEventReceiver.Order => 0;

    ValueTask ITestRegisteredEventReceiver.OnTestRegistered(TestRegisteredContext context)
    {
        if (context.TestDetails.ClassType.Assembly.GetCustomAttribute<SimulatedAttribute>() is { } mark)
        {
            context.SetTestExecutor(mark);
        }

        return ValueTask.CompletedTask;
    }
}
