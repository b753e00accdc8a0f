using System.Runtime.CompilerServices;
using Vigil.Server;
using Vigil.Server.Hosting;

// Programs that were compiled against earlier releases look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(ClusterStatus))]
[assembly: TypeForwardedTo(typeof(ICluster))]
[assembly: TypeForwardedTo(typeof(ServerLimits))]
[assembly: TypeForwardedTo(typeof(StartException))]
