using Vigil.Sim.FsCheck;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Fails a property unless each option of some records differs from its default in 1% of the cases.</summary>
/// <remarks>Reflection finds the options, so a new option fails the property until a generator sets it.</remarks>
internal sealed class RequiredOptions(params Type[] records)
{
    private readonly (Type Record, string Name)[] _options =
    [
        .. from record in records
           let parameters = record.GetConstructors().SelectMany(constructor => constructor.GetParameters())
           from option in record.GetProperties()
           where option.CanWrite && parameters.All(parameter => parameter.Name != option.Name)
           select (record, option.Name),
    ];

    /// <summary>Counts the options that are set in the records that one case has used.</summary>
    public void Count(IEnumerable<object> used)
    {
        var setOptions = used
            .Where(record => records.Contains(record.GetType()))
            .SelectMany(RecordDefaults.Changed, (record, name) => (record.GetType(), name))
            .ToHashSet();
        foreach (var option in _options)
        {
            var name = $"{option.Record.Name}.{option.Name} is set";
            SeededRun.Current.Shares.Count(name, setOptions.Contains(option), atLeastPercent: 1);
        }
    }
}
