using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Repair;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_the_database_is_checked
{
    private const long Megabyte = EngineUnit.Megabyte;

    private static readonly DatabaseProbe Primary =
        new(PostgresState.Primary) { IsManaged = true, IsLeader = true, Position = 1500 * Megabyte, Version = 15 };

    private static readonly DatabaseProbe Stale = new(PostgresState.Detached) { IsManaged = true, Position = 340 * Megabyte, Version = 15 };

    [Fact]
    public void A_standby_that_missed_more_than_the_primary_keeps_is_copied_again() =>
        Assert.Equal(Remedy.Rebuild, Diagnose(Stale, Primary).First);

    [Fact]
    public void A_standby_that_is_close_behind_is_restarted_first()
    {
        Diagnosis diagnosis = Diagnose(Stale with { Position = 1499 * Megabyte }, Primary);

        Assert.Equal((Remedy.Restart, Remedy.Rebuild), (diagnosis.First, diagnosis.Second));
    }

    [Fact]
    public void The_data_of_an_interrupted_copy_is_replaced_at_once_if_there_is_a_primary_and_space()
    {
        DatabaseProbe interrupted = new(PostgresState.Down) { IsManaged = true, IsInterrupted = true };

        Diagnosis diagnosis = Diagnose(interrupted, Primary);
        Diagnosis withoutSpace = EngineDiagnosis.OfDatabase(interrupted, Primary, 15, hasSpace: false, isAdvancing: false);

        Assert.Equal((Remedy.Rebuild, TimeSpan.Zero), (diagnosis.First, diagnosis.Wait));
        Assert.Equal(Remedy.None, Diagnose(interrupted, null).First);
        Assert.Equal(Remedy.None, withoutSpace.First);
        Assert.Contains(EngineUnit.Database.Home, withoutSpace.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_primary_the_operator_is_told_that_an_interrupted_copy_is_unusable()
    {
        Diagnosis diagnosis = Diagnose(new(PostgresState.Down) { IsManaged = true, IsInterrupted = true }, null);

        Assert.Contains("interrupted", diagnosis.Problem, StringComparison.Ordinal);
        Assert.Contains("unusable", diagnosis.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void A_copy_in_progress_is_reported_and_left_alone()
    {
        Diagnosis diagnosis = EngineDiagnosis.OfDatabase(Stale, Primary, 15, hasSpace: true, isAdvancing: true);

        Assert.Equal(("is catching up with the primary", Remedy.None), (diagnosis.Problem, diagnosis.First));
    }

    [Fact]
    public void A_streaming_standby_whose_Patroni_hangs_is_restarted()
    {
        DatabaseProbe unmanaged = Stale with { State = PostgresState.Streaming, IsManaged = false };

        Assert.Equal(Remedy.Restart, EngineDiagnosis.OfDatabase(unmanaged, Primary, 15, hasSpace: true, isAdvancing: true).First);
    }

    [Fact]
    public void A_standby_follows_the_primary_to_a_new_major_version()
    {
        Diagnosis diagnosis = Diagnose(new(PostgresState.Down), Primary with { Version = 17 });

        Assert.Equal((Remedy.Rebuild, TimeSpan.Zero), (diagnosis.First, diagnosis.Wait));
    }

    [Fact]
    public void A_server_that_replays_its_log_while_there_is_no_primary_is_not_interrupted() =>
        Assert.Equal(Remedy.None, Diagnose(new(PostgresState.Down) { IsManaged = true }, null).First);

    [Fact]
    public void A_primary_without_the_leader_key_does_not_count_as_working() =>
        Assert.NotNull(Diagnose(Primary with { IsLeader = false }, null).Problem);

    [Fact]
    public void Data_that_could_be_the_last_copy_is_never_replaced()
    {
        bool[] both = [false, true];
        IEnumerable<Diagnosis> diagnoses =
            from state in Enum.GetValues<PostgresState>()
            from isManaged in both
            from version in new[] { 15, 17 }
            let local = Stale with { State = state, IsManaged = isManaged }
            let primary = Primary with { Version = version }
            from diagnosis in new[]
            {
                Diagnose(local, null),
                Diagnose(local with { IsSynchronous = true }, primary),
                Diagnose(local, primary with { IsPaused = true }),
                EngineDiagnosis.OfDatabase(local, primary, 15, hasSpace: false, isAdvancing: false),
            }
            select diagnosis;

        Assert.All(diagnoses, diagnosis => Assert.False(diagnosis.First == Remedy.Rebuild || diagnosis.Second == Remedy.Rebuild));
    }

    [Fact]
    public void An_etcd_member_is_replaced_only_while_another_has_a_majority()
    {
        Assert.Equal(Remedy.Rebuild, EngineDiagnosis.OfEtcd(responds: false, isVoter: true, hasSpace: true).Second);
        Assert.Equal(Remedy.Rebuild, EngineDiagnosis.OfEtcd(responds: true, isVoter: false, hasSpace: true).First);
        Assert.Equal(Remedy.None, EngineDiagnosis.OfEtcd(responds: true, isVoter: null, hasSpace: true).First);
        Assert.Null(EngineDiagnosis.OfEtcd(responds: false, isVoter: null, hasSpace: true).Second);
        Assert.Null(EngineDiagnosis.OfEtcd(responds: false, isVoter: true, hasSpace: false).Second);
    }

    private static Diagnosis Diagnose(DatabaseProbe local, DatabaseProbe? primary) =>
        EngineDiagnosis.OfDatabase(local, primary, 15, hasSpace: true, isAdvancing: false);
}
