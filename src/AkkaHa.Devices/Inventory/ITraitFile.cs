namespace AkkaHa.Devices.Inventory;

/// <summary>A <see cref="TraitFile"/>, or its simulation.</summary>
internal interface ITraitFile
{
    IReadOnlyList<GuestTraits>? Recall();

    void Write(IEnumerable<GuestTraits> guests);
}
