using FsCheck;
using FsCheck.Fluent;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Users;

/// <summary>What every member does for a login or a permission does not grow with what others have stored.</summary>
public sealed class AuthCostTests
{
    private static readonly Gen<Bytes> Key =
        from letter in Gen.Choose('a', 'f')
        from suffix in Gen.Elements("", "a")
        select (Bytes)$"{(char)letter}{suffix}";

    private static readonly Gen<KeyRange> Permitted = Gen.Frequency(
        (1, Key.Select(key => KeyRange.Exact(key))),
        (1, Key.Select(key => KeyRange.From(key))),
        (1, Key.Select(key => KeyRange.Prefix(key))),
        (3, Key.Zip(Key, (from, end) => new KeyRange(from, end))));

    [Fact]
    public void To_attach_a_key_to_a_lease_costs_the_same_however_many_keys_it_has()
    {
        var few = BytesToCheck(keys: 100);
        Assert.InRange(BytesToCheck(keys: 10_000), 0, 2 * few);
    }

    [SeededProperty(MaxTest = 300)]
    public Property A_user_needs_permission_for_every_key_of_a_lease() =>
        Prop.ForAll(UpToFour(Key), UpToFour(Permitted), (leased, permitted) =>
        {
            var store = new WatchableStore();
            store.GrantLease(7, 60);
            foreach (var key in leased)
            {
                store.Put(new PutOp(key, "") { Lease = 7 });
            }

            var check = Check(store, permitted);
            var keys = store.FindLease(7)?.Keys ?? [];
            var expected = keys.Select(key => check.Write(KeyRange.Exact(key))).FirstOrDefault(no => no is not null);
            return (check.Lease(7) == expected && check.KeysOf(7) == expected && check.Lease(8) is null)
                .Label($"{check.Lease(7)}, not {expected}");
        });

    [Fact]
    public void A_login_looks_at_the_tokens_that_have_expired_and_not_at_the_others()
    {
        var time = new CountingTime();
        var tokens = new SimpleTokens(time, TimeSpan.FromSeconds(300));
        for (var i = 0; i < 1000; i++)
        {
            tokens.Add($"token.{i}", AuthInfo.Root);
            time.Pass(TimeSpan.FromMilliseconds(1));
        }

        Assert.NotNull(tokens.Find("token.0"));
        var before = time.Reads;
        tokens.Add("new", AuthInfo.Root);
        Assert.InRange(time.Reads - before, 1, 4);

        // All but the first and the last are expired now, and the next login removes them.
        time.Pass(TimeSpan.FromSeconds(300) - TimeSpan.FromMilliseconds(1));
        Assert.Equal(1001, tokens.Count);
        Assert.NotNull(tokens.Find("token.0"));
        tokens.Add("newer", AuthInfo.Root);
        Assert.Equal(3, tokens.Count);
        Assert.NotNull(tokens.Find("new"));
        Assert.Null(tokens.Find("token.999"));
    }

    /// <summary>Arrays that shrink by losing elements.</summary>
    private static Arbitrary<T[]> UpToFour<T>(Gen<T> item) =>
        Arb.From(Gen.Choose(0, 4).SelectMany(count => item.ArrayOf(count)), item.ToArbitrary().Array().Shrinker);

    private static long BytesToCheck(int keys)
    {
        var store = new WatchableStore();
        store.GrantLease(7, 60);
        for (var i = 0; i < keys; i++)
        {
            store.Put(new PutOp($"a/{i}", "") { Lease = 7 });
        }

        var check = Check(store, KeyRange.Prefix("a/"));
        var put = new PutOp("a/new", "") { Lease = 7 };
        Assert.Null(check.Op(put));
        var before = GC.GetAllocatedBytesForCurrentThread();
        check.Op(put);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static AuthCheck Check(WatchableStore store, params KeyRange[] ranges)
    {
        var role = new AuthRole(
            "r", [.. ranges.Select(range => new RolePermission(range, Permission.Types.Type.Readwrite))]);
        var state = AuthState.Initial.With(role).With(new AuthUser("u", null, AuthUser.NoRoles.Add("r"), 1)) with
        {
            IsEnabled = true,
        };
        return new AuthCheck(state, AuthInfo.OfCertificate("u"), store);
    }

    private sealed class CountingTime : TimeProvider
    {
        private long _ticks;

        public int Reads { get; private set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp()
        {
            Reads++;
            return _ticks;
        }

        public void Pass(TimeSpan time) => _ticks += time.Ticks;
    }
}
