using System.Xml.Linq;
using Vigil.Tests.Summary;

// Arguments: the folder with the .trx files of a test run, and the file for the summary.
var runs = Directory.GetFiles(args[0], "*.trx").Order(StringComparer.Ordinal).Select(XDocument.Load);
File.WriteAllText(args[1], RunSummary.Write([.. runs]));
