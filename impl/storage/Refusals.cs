using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>
/// Creates the exceptions for stores that can't be used, with the cause, the location and what to do.
/// </summary>
internal static class Refusals
{
    private const string Restore =
        "Nothing was changed. Keep this directory. Remove this member from its cluster and add it again with a new"
        + " directory, or restore a backup if it is the only member.";

    public const string OpenBackup = "Nothing was changed. Keep this directory, and open a backup instead.";

    public static StorageException Damaged(IDisk disk, string file, long offset, string trouble) =>
        Missing(disk, Describe(file, offset, trouble));

    public static StorageException DamagedValue(IDisk disk, string file, long offset, string trouble, string key) =>
        new($"{Damaged(disk, file, offset, trouble).Message} If neither is possible, only the key \"{key}\" is lost:"
            + " start with --corrupt-check-time 0, delete the key, compact after one more write, and restore a new"
            + " snapshot.")
        {
            LibraryMessage = $"{disk.Name}: {Describe(file, offset, trouble)}. {OpenBackup} Without a backup, only the"
                + $" key \"{key}\" is lost: in the reopened store, delete the key, call CompactAsync after one more"
                + " write, and move to a copy that BackupAsync makes.",
        };

    public static StorageException Missing(IDisk disk, string what) =>
        new($"{disk.Name}: {what}. {Restore}") { LibraryMessage = $"{disk.Name}: {what}. {OpenBackup}" };

    public static StorageException Newer(IDisk disk, uint version, long known) => new(
        $"{disk.Name}: the directory has format {version}, and this build reads up to {known}: use a newer build."
        + " Nothing was changed.",
        StorageError.Incompatible);

    public static StorageException Foreign(IDisk disk, string file) => new(
        $"{disk.Name} has no member data, yet it is not empty: {file} is not Vigil's. Nothing was changed. Specify an"
        + " empty directory, or move its contents elsewhere.",
        StorageError.NotEmpty);

    public static StorageException WithoutIdentity(IDisk disk, string file) => Missing(
        disk, $"{FileNames.Identity} is missing although {file} exists, so it is unknown which member's data this is");

    public static StorageException UnfinishedCopy(IDisk disk) => new(
        $"{disk.Name} has a part of the data, from a restore or backup that has not finished. Nothing was changed."
        + " Repeat the restore, migration or backup with the same directory, or wait for it if it is still running.");

    public static StorageException ValuesWithoutIdentity(IDisk disk, string file) => new(
        $"{disk.Name}: {FileNames.Identity} is missing although {file} exists, so the directory is damaged, or is from"
        + " a restore or backup that has not finished. Nothing was changed. Restore a backup to an empty directory.");

    public static StorageException OtherIdentity(
        IDisk disk, string file, StorageIdentity found, StorageIdentity wanted) => new(
        $"{disk.Name}: {file} belongs to member {found.MemberId:x} in cluster {found.ClusterId:x}, but this is member"
        + $" {wanted.MemberId:x} in cluster {wanted.ClusterId:x}. Nothing was changed. Specify this member's own"
        + " directory, or an empty directory for a new member.",
        StorageError.Incompatible);

    public static StorageException Used(IDisk disk) => new(
        $"{disk.Name} holds a member's data already. Nothing was changed. Start that member, or specify an"
        + " empty directory.",
        StorageError.NotEmpty)
    {
        LibraryMessage = $"{disk.Name} already contains a store. Back up into a new directory.",
    };

    public static StorageException InUse(IDisk disk) => new(
        $"{disk.Name} is in use by another process, or is already open in this process. Nothing was changed. Stop that"
        + " process, dispose the open store, or specify another directory.",
        StorageError.InUse);

    private static string Describe(string file, long offset, string trouble) =>
        $"{file} can't be used, at byte {offset}: {trouble}";
}
