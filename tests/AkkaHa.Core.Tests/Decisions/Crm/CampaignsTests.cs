using System.Runtime.CompilerServices;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public class CampaignsTests
{
    private static readonly string Folder = Path.Combine(Path.GetDirectoryName(ThisFile())!, "transcripts");

    public static TheoryData<string> Files() => TranscriptFile.In(Folder);

    [Theory]
    [MemberData(nameof(Files))]
    public void The_CRM_leads_and_steps_down_as_the_transcript_says(string file) =>
        TranscriptFile.Check(Path.Combine(Folder, file), new CampaignTranscript().Run);

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
