using Vigil.Cli;
using Vigil.Replica;
using Vigil.Server;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>The precedence of flags, variables and configuration file, and the errors about invalid settings.</summary>
public sealed class ServeSettingsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("vigil-settings").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("--name a")]
    [InlineData("--name=a")]
    [InlineData("-name a")]
    [InlineData("-name=a")]
    [InlineData("--name b --name a")]
    public void Flags_have_the_same_syntax_as_in_Go(string line) =>
        Assert.Equal("a", ServeReading.Of(line).Options.Name);

    [Theory]
    [InlineData("--max-txn-ops 5", "default.etcd")]
    [InlineData("--name a", "a.etcd")]
    [InlineData("--in-memory", null)]
    public void A_member_is_durable_unless_memory_is_requested(string line, string? directory)
    {
        var options = ServeReading.Of(line).Options;
        Assert.Equal((directory is null, directory), (options.InMemory, Path.GetFileName(options.DataDir)));
    }

    [Fact]
    public void A_flag_overrides_its_environment_variable()
    {
        Assert.Equal("b", ServeReading.Of("", "ETCD_NAME=b").Options.Name);
        Assert.Equal("a", ServeReading.Of("--name a", "ETCD_NAME=b").Options.Name);
        Assert.Equal("default", ServeReading.Of("", "ETCD_NAME=").Options.Name);
        Assert.Empty(ServeReading.Of("--wal-dir= --pre-vote", "ETCD_WAL_DIR=/x\nETCD_PRE_VOTE=false").Warnings);
        Assert.True(ServeReading.Of("--in-memory", "ETCD_DATA_DIR=/x\nETCD_SNAPSHOT_COUNT=5").Options.InMemory);
        Assert.False(ServeReading.Of("--data-dir /x", "ETCD_IN_MEMORY=true").Options.InMemory);
        Assert.EndsWith("x", ServeReading.Of("--in-memory=false", "ETCD_DATA_DIR=/x").Options.DataDir);
    }

    [Theory]
    [InlineData("ETCD_TRUSTED_CA_FLIE=a", "ETCD_TRUSTED_CA_FILE")]
    [InlineData("etcd_client_cert_auth=true", "ETCD_CLIENT_CERT_AUTH")]
    [InlineData("ETCD_PEER_CRLFILE=a", "ETCD_PEER_CRL_FILE")]
    [InlineData("ETCD_PEER_CA_FILE=a", "ETCD_PEER_TRUSTED_CA_FILE")]
    [InlineData("ETCD_CLIENT_CA_FILE=a", "ETCD_TRUSTED_CA_FILE")]
    [InlineData("ETCD_CA_FILE=a", "ETCD_TRUSTED_CA_FILE")]
    [InlineData("ETCD_PEER_CA_FILE=a\nETCD_PEER_TRUSTED_CA_FILE=a", null)]
    [InlineData("ETCD_CA_CERT_FILE=a\nETCD_CACERT=a\nETCD_CFG_FILE=a\nETCD_PID_FILE=a", null)]
    [InlineData("ETCD_CERTFILE=a\nETCD_CERT_FILE=a", null)]
    [InlineData("ETCD_SERVICE_HOST=a\nETCD_PORT=1\nETCD_CONF_FILE=a\nETCD_NMAE=a", null)]
    public void A_misspelled_variable_does_not_drop_a_protection(string variables, string? meant)
    {
        var failure = Record.Exception(() => ServeReading.Of("", variables));
        Assert.Equal(meant, failure?.Message.Split("rename the variable to ")[1].Split(',')[0]);
    }

    [Theory]
    [InlineData("name: a\ndata-dir:")]
    [InlineData("name: a\ndata-dir: ''")]
    public void An_empty_directory_in_a_configuration_file_is_the_default(string yaml)
    {
        var (options, warnings) = ServeReading.Of($"--config-file {Write(yaml)}");
        Assert.Equal("a.etcd", Path.GetFileName(options.DataDir));
        Assert.StartsWith("--data-dir (line 2 of", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--client-cert-auth", null, "--client-cert-auth would have no effect")]
    [InlineData("", "ETCD_PEER_SECRET_FILE=/s", "--peer-secret-file (ETCD_PEER_SECRET_FILE) would have no effect")]
    [InlineData("--bcrypt-cost=13", null, "--bcrypt-cost would have no effect")]
    [InlineData("--bcrypt-cost=12 --client-cert-auth=false --cert-file=", null, null)]
    public void A_configuration_file_does_not_drop_a_protection(string flags, string? variables, string? error)
    {
        var line = $"--config-file {Write("bcrypt-cost: 12")} {flags}";
        var failure = Record.Exception(() => ServeReading.Of(line, variables));
        Assert.Equal(error, failure?.Message.Split(',')[0]);
    }

    [Fact]
    public void A_configuration_file_replaces_flags_and_variables()
    {
        var file = Write("name: c\nauth-token-ttl: 60\nbcrypt-cost: 12\nenable-grpc-gateway: false\n");
        var (options, warnings) = ServeReading.Of($"--name a --config-file {file}", "ETCD_PRE_VOTE=maybe");
        Assert.Equal("c", options.Name);
        Assert.Equal((TimeSpan.FromMinutes(1), 12), (options.Auth.TokenTtl, options.Auth.BcryptCost));
        Assert.False(options.Http.HasJsonGateway);
        Assert.Equal(
            ["--config-file is specified, so these settings are ignored, as in etcd: ETCD_PRE_VOTE, --name"], warnings);
        Assert.Equal("c", ServeReading.Of("--name a", $"ETCD_CONFIG_FILE={file}").Options.Name);
    }

    [Theory]
    [InlineData("name: a\nnme: b", "line 2: unknown key nme; the closest match is name")]
    [InlineData("peer-transport-security:\n  cert: a", "line 2: unknown key cert; the valid keys are cert-file")]
    [InlineData("peer-transport-security: a", "line 1: peer-transport-security must have nested keys, not a value")]
    [InlineData("name: [a", ", line ")]
    [InlineData("- name", "is not a valid --config-file")]
    [InlineData("auto-tls: x", "invalid value \"x\" for --auto-tls (line 1 of ")]
    [InlineData("wal-dir: /x", "--wal-dir (line 1 of ")]
    [InlineData("", "has no settings")]
    [InlineData("# data-dir: /x\n", "has no settings")]
    [InlineData("{}", "has no settings")]
    [InlineData("---\n", "is not a valid --config-file")]
    [InlineData("name: a\npeer-transport-security:\n\tcert-file: a", "line 3: it is indented with a tab")]
    [InlineData("name:\u00a0a", "line 1: a no-break space follows its key")]
    [InlineData("name: a\ndata-dir:\u00a0/x\nauto-tls: off", "line 2: a no-break space follows its key")]
    [InlineData("```yaml\nname: a\n```", "line 1: it is a Markdown code fence")]
    [InlineData("xyzzy: b", "line 1: unknown key xyzzy")]
    public void Errors_in_a_configuration_file_are_reported_with_their_line(string yaml, string complaint)
    {
        var failure = Assert.Throws<CliException>(() => ServeReading.Of($"--config-file {Write(yaml)}"));
        Assert.Contains(complaint, failure.Message, StringComparison.Ordinal);
        Assert.Contains(_folder, failure.Message, StringComparison.Ordinal);
        Assert.Equal(complaint.StartsWith("--wal-dir", StringComparison.Ordinal) ? 1 : 2, failure.ExitCode);
    }

    [Theory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 0xef, 0xbb, 0xbf })]
    public void A_configuration_file_that_is_not_UTF_8_is_refused(byte[] mark)
    {
        var file = Write("");
        File.WriteAllBytes(file, [.. mark, .. "data-dir: daten-"u8, 0xfc, .. "\n"u8]);
        var failure = Assert.Throws<CliException>(() => ServeReading.Of($"--config-file {file}"));
        Assert.Contains("is not UTF-8: it has the byte FC", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Forms of YAML 1.1 that etcd reads, too.</summary>
    [Fact]
    public void Switches_and_numbers_in_a_configuration_file_may_have_the_forms_of_YAML_1_1()
    {
        var file = Write(
            "name: 'no'\nauto-tls: off\nenable-grpc-gateway: No\nquota-backend-bytes: 2e9\nmax-txn-ops: 1_000\n"
            + "initial-cluster-token: 1_0\ndata-dir: 2e3\n");
        var (options, warnings) = ServeReading.Of($"--config-file {file}");
        Assert.Equal(("no", 2_000_000_000, 1000), (options.Name, options.Limits.QuotaBytes, options.Store.TxnOpsMax));
        Assert.Equal(("1_0", "2e3"), (options.Cluster.InitialClusterToken, Path.GetFileName(options.DataDir)));
        Assert.False(options.Http.HasJsonGateway);
        Assert.Empty(warnings);
    }

    [Theory]
    [InlineData("--in-memory", 2L << 30, 0, 256 << 20)]
    [InlineData("--in-memory --memory-budget 1073741824", 2L << 30, 1 << 30, 128 << 20)]
    [InlineData("--data-dir /x --memory-budget 4294967296", 8L << 30, 4L << 30, 256 << 20)]
    public void The_limits_follow_from_the_directory_and_the_memory_budget(
        string line, long quota, long budget, long buffers)
    {
        var (options, _) = ServeReading.Of(line);
        var store = (budget > 0 ? new MemoryPlan(budget) : MemoryPlan.Unlimited).Limit(options.Store);
        Assert.Equal(
            (quota, budget, buffers),
            (options.Limits.QuotaBytes, options.Limits.MemoryBudgetBytes, store.BuffersBytesMax));
    }

    [Fact]
    public void A_memory_budget_that_no_member_can_keep_is_refused() => Assert.Contains(
        "specify at least 402653184 bytes",
        Assert.Throws<CliException>(() => ServeReading.Of("--memory-budget 1000")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("--endpoints x", 2, "unknown flag: --endpoints")]
    [InlineData("--nmae a", 2, "unknown flag: --nmae; the closest match is --name")]
    [InlineData("--snapshot-counts 1", 2, "unknown flag: --snapshot-counts; the closest match is --snapshot-count")]
    [InlineData("--data /x", 2, "unknown flag: --data; the closest match is --data-dir")]
    [InlineData("--name", 2, "flag needs an argument: --name")]
    [InlineData("--auto-tls true", 2, "'true' is not a valid flag; write it after an equals sign: --auto-tls=true")]
    [InlineData("a", 2, "'a' is not a valid flag")]
    [InlineData("--auto-tls=x", 2, "invalid value \"x\" for --auto-tls: specify true or false")]
    [InlineData("--feature-gates Nonsense=true", 2, "--feature-gates: unknown feature gate Nonsense; the known gates")]
    [InlineData("--auto-compaction-retention=-1", 2, "invalid argument \"-1\" for \"--auto-compaction-retention\"")]
    [InlineData("--discovery-srv example.org", 1, "--discovery-srv: discovery is not supported, and each member")]
    [InlineData("--auth-token jws", 2, "invalid argument \"jws\" for \"--auth-token\" flag: specify simple, or jwt")]
    [InlineData("--auth-token jwt,pub-key=/x", 2, "invalid argument \"jwt,pub-key=/x\" for \"--auth-token\" flag: add")]
    [InlineData("--auth-token jwt,key=/x", 2, "invalid argument \"key=/x\" for \"--auth-token\" flag: each jwt option")]
    [InlineData("--auth-token jwt,ttl=5m,ttl=6m", 2, "invalid argument \"ttl=6m\" for \"--auth-token\" flag: ttl is")]
    [InlineData("--auth-token jwt,sign-method=HS256,ttl=5", 2, "invalid argument \"5\" for \"--auth-token\" flag: ")]
    [InlineData("--bcrypt-cost 3", 2, "invalid argument \"3\" for \"--bcrypt-cost\" flag: it must be from 4 to 31")]
    [InlineData("--client-cert-auth=maybe", 2, "invalid value \"maybe\" for --client-cert-auth")]
    [InlineData("--log-level foo", 2, "invalid argument \"foo\" for \"--log-level\" flag")]
    [InlineData("--log-format foo", 2, "invalid argument \"foo\" for \"--log-format\" flag")]
    [InlineData("--metrics foo", 2, "invalid argument \"foo\" for \"--metrics\" flag")]
    [InlineData("--warning-apply-duration abc", 2, "invalid argument \"abc\" for \"--warning-apply-duration\" flag")]
    [InlineData("--grpc-keepalive-timeout 1ms", 2, "invalid argument \"1ms\" for \"--grpc-keepalive-timeout\" flag")]
    [InlineData("--auto-compaction-mode foo", 2, "invalid argument \"foo\" for \"--auto-compaction-mode\" flag")]
    [InlineData("--auto-compaction-retention x", 2, "invalid argument \"x\" for \"--auto-compaction-retention\"")]
    [InlineData("--tls-min-version 1", 2, "invalid argument \"1\" for \"--tls-min-version\" flag")]
    [InlineData("--listen-client-urls=", 2, "--listen-client-urls is empty")]
    [InlineData("--data-dir=", 2, "--data-dir is empty")]
    [InlineData("--data-dir /x --initial-cluster-state old", 2, "invalid argument \"old\" for \"--initial-cluster-st")]
    [InlineData("--in-memory --initial-cluster a=http://h:1", 1, "--initial-cluster is for a durable member")]
    [InlineData("--in-memory --data-dir /x", 1, "--data-dir is for a durable member")]
    public void Invalid_settings_are_refused_with_the_reason(string line, int code, string complaint)
    {
        var failure = Assert.Throws<CliException>(() => ServeReading.Of(line));
        Assert.StartsWith(complaint, failure.Message, StringComparison.Ordinal);
        Assert.Equal(code, failure.ExitCode);
    }

    [Theory]
    [InlineData("500ms", 500)]
    [InlineData("0", 0)]
    public void The_pause_between_a_clients_pings_may_be_shorter_than_a_second(string pause, int milliseconds) =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(milliseconds),
            ServeReading.Of($"--grpc-keepalive-min-time {pause}").Options.Http.PingPauseMin);

    [Fact]
    public void The_JWT_options_follow_the_auth_token_type_after_commas()
    {
        var line = "--auth-token jwt,pub-key=/a,priv-key=/b,sign-method=RS256,ttl=10m";
        var expected = new JwtOptions
        {
            SignMethod = "RS256",
            PublicKeyFile = "/a",
            PrivateKeyFile = "/b",
            Ttl = TimeSpan.FromMinutes(10),
        };
        Assert.Equal(expected, ServeReading.Of(line).Options.Auth.Jwt);
        Assert.Null(ServeReading.Of("--auth-token simple").Options.Auth.Jwt);
    }

    [Theory]
    [InlineData("--force-new-cluster=false --proxy off --wal-dir= --pre-vote --strict-reconfig-check=true --cors=")]
    [InlineData("--feature-gates FastLeaseKeepAlive=true,PriorityRequest=false --max-learners 2")]
    [InlineData("--logger zap --log-outputs stderr --metrics basic --enable-pprof=false")]
    public void Ignored_flags_with_their_default_value_cause_no_warning(string line) =>
        Assert.Empty(ServeReading.Of(line).Warnings);

    /// <summary>Runs the complete program, not only its parser.</summary>
    [Fact]
    public async Task An_unknown_flag_exits_with_code_2_as_in_etcd()
    {
        var (code, output, errors) = await FlagTests.RunAsync("serve", "--snapshot-counts", "x");
        Assert.Equal((2, ""), (code, output));
        Assert.Equal(
            "Error: unknown flag: --snapshot-counts; the closest match is --snapshot-count\n"
            + "Run 'vigil serve --help' for usage.\n",
            errors);
        (code, _, errors) = await FlagTests.RunAsync("serve", "--snapshot-count", "x");
        Assert.Equal(2, code);
        Assert.StartsWith("Error: invalid argument \"x\" for \"--snapshot-count\" flag: it is not a number", errors);
    }

    [Fact]
    public void An_unknown_variable_does_not_keep_the_version_from_being_printed() =>
        Assert.Single(ServeReading.Of("--version", "ETCD_PEER_CA_FILE=a").Warnings);

    [Fact]
    public async Task All_problems_of_a_configuration_file_are_listed_at_once()
    {
        var file = Write(
            """
            nmae: a
            wal-dir: wal
            snapshot-count: many
            log-level: loud
            enable-pprof: perhaps
            listen-client-urls: http://127.0.0.1:0,http://[::1]:0,ftp://127.0.0.1:0
            listen-peer-urls: http://127.0.0.1:0
            client-transport-security:
              ca-file: ca.pem
              trusted-ca-file: ca.pem
            peer-transport-security:
              trusted-ca-file: ca.pem
            """);
        string[] causes =
        [
            "line 1: unknown key nmae", "line 9: unknown key ca-file", "perhaps", "--wal-dir (line 2", "many", "loud",
            "ftp://", "--listen-client-urls has http://127.0.0.1:0", "has http://[::1]:0", "--listen-peer-urls has",
        ];

        var (code, _, errors) = await FlagTests.RunAsync("serve", "--config-file", file);

        var lines = errors.TrimEnd().Split('\n');
        Assert.Equal((ExitCodes.BadFlag, $"Error: the configuration has {causes.Length} problems:"), (code, lines[0]));
        Assert.All(causes.Zip(lines[1..]), one => Assert.Contains(one.First, one.Second, StringComparison.Ordinal));
        Assert.All(lines[1..], line => Assert.Matches(@"line \d|listen on ftp", line));
    }

    private string Write(string yaml)
    {
        var file = Path.Combine(_folder, "vigil.yaml");
        File.WriteAllText(file, yaml);
        return file;
    }
}
