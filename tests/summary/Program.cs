using Vigil.Tests.Summary;

// Arguments: the folder with the .trx files of a test run, and the file for the summary.
var failures = Directory.GetFiles(args[0], "*.trx").SelectMany(static path => FailedTest.Read(File.ReadAllText(path)));
File.WriteAllText(args[1], RunSummary.Write([.. failures]));
