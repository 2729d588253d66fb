using AkkaHa.StartupProfile;

if (args is not [var recordings, var output])
{
    Console.Error.WriteLine("usage: StartupProfile RECORDINGS OUTPUT.mibc");
    return 2;
}

var writer = new MibcWriter();
// The text after the last line break is empty, or was cut short by a kill.
foreach (var line in Directory.GetFiles(recordings).SelectMany(file => File.ReadAllText(file).Split('\n')[..^1]).Distinct())
    writer.Add(line);
writer.Save(output);
Console.WriteLine($"{output}: {writer.Count} methods");
return 0;
