using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines;
using Quorate.Tests.Unit.House;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_the_installed_software_differs
{
    [Theory]
    [InlineData("ID=debian\nNAME=\"not rhel\"\n", "postgresql 17,")]
    [InlineData("ID=ubuntu\nID_LIKE=debian\n", "postgresql 17,")]
    [InlineData("", "postgresql 17,")]
    [InlineData("ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\n", "postgresql17-server,")]
    [InlineData("ID=\"sles\"\nID_LIKE=\"suse\"\n", "postgresql17-server,")]
    public void A_missing_package_has_the_name_of_the_distribution(string release, string package) =>
        Assert.StartsWith(package, Distribution.Of(_ => release).Postgres(17));

    [Theory]
    [InlineData("/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem")]
    [InlineData("/etc/ssl/ca-bundle.pem")]
    public void A_backup_trusts_the_bundle_that_exists(string bundle) =>
        Assert.Equal(bundle, Distribution.FindAuthorityBundle(path => path == bundle));

    [Fact]
    public void Tested_series_and_absent_engines_are_not_reported()
    {
        Assert.Empty(EngineVersions.Assess("a", "etcd Version: 3.5.30\nGo Version: go1.24.4\n", "4.0.7\n", 18, new(3, 13)));
        Assert.Empty(EngineVersions.Assess("a", null, null, null, null));
    }

    [Fact]
    public void One_note_names_every_newer_engine()
    {
        ServerProblem note = Assert.Single(EngineVersions.Assess("a", "etcd Version: 3.10.0-rc.0\n", "4.9.1\n", 30, new(5, 0)));

        Assert.Equal(ServerProblem.Note, note.Severity);
        Assert.Matches("etcd 3.10 .*Patroni 4.9 .*PostgreSQL 30 .*RabbitMQ 5.0 ", note.Text);
    }

    [Fact]
    public void A_Patroni_without_the_protections_is_a_warning()
    {
        ServerProblem warning = Assert.Single(EngineVersions.Assess("a", null, "unknown\ncannot find the Python\n", 15, null));

        Assert.Equal(ServerProblem.Warning, warning.Severity);
        Assert.EndsWith("cannot find the Python", warning.Text);
    }

    [Theory]
    [InlineData("3.0.2", 15, null)]
    [InlineData("3.0.2", 16, "3.0.3")]
    [InlineData("3.3.3", 17, "3.3.4")]
    [InlineData("4.0.6", 17, null)]
    [InlineData("4.0.6", 18, "4.0.7")]
    [InlineData("4.0.12", 18, null)]
    [InlineData("4.0.12", 20, "4.1.6")]
    public void Patroni_must_know_the_version_of_PostgreSQL(string patroni, int postgres, string? needed)
    {
        ServerProblem[] problems = EngineVersions.Assess("a", null, $"{patroni}\n", postgres, null);

        Assert.Equal(
            needed is null ? null : $"On a, PostgreSQL {postgres} needs Patroni {needed} or later, but {patroni} is installed",
            problems.SingleOrDefault(problem => problem.Severity == ServerProblem.Warning)?.Text);
    }

    [Fact]
    public void The_manual_has_the_tested_series() => Assert.All(
        [TestedEngine.Etcd, TestedEngine.Patroni, TestedEngine.Postgres, TestedEngine.Broker],
        engine => Assert.Matches(
            $@"\| {engine.Title} \| \S+ \| {engine.Series} \|", File.ReadAllText($"{Repository.Root}/docs/requirements.md")));
}
