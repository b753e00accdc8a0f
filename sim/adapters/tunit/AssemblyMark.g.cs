[assembly: global::Vigil.Simulation.TUnit.AssemblyMark]
