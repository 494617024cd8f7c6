namespace Quorate.Scheduler.Service.Events;

/// <summary>Numbers events in commit order on PostgreSQL, so that a reader who continues after the last event misses none.</summary>
/// <remarks>
/// A deferred trigger sets <c>transaction_id</c> to the highest stored value plus one, under a lock that is held until the commit is
/// visible. The server's own transaction ids are unsuitable: all databases share them, and a restore onto a new server resets them.
/// SQLite has one writer and needs none of this.
/// </remarks>
internal static class EventOrdering
{
    public const string Owner = "scheduler events";

    public static readonly IReadOnlyList<string> Migrations =
    [
        "ALTER TABLE scheduler_event ALTER COLUMN transaction_id SET DEFAULT 0",
        """
        CREATE FUNCTION scheduler_event_number() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN
            PERFORM pg_advisory_xact_lock(CAST(TG_RELID AS integer), 0);
            UPDATE scheduler_event SET transaction_id = (SELECT MAX(transaction_id) + 1 FROM scheduler_event)
            WHERE transaction_id = 0 AND id >= NEW.id;
            RETURN NULL;
        END $$
        """,
        """
        CREATE CONSTRAINT TRIGGER scheduler_event_number AFTER INSERT ON scheduler_event DEFERRABLE INITIALLY DEFERRED
        FOR EACH ROW WHEN (NEW.transaction_id = 0) EXECUTE FUNCTION scheduler_event_number()
        """,
        // The first event of a transaction numbers all of them. Repeating the update for each made a large commit quadratic.
        """
        CREATE OR REPLACE FUNCTION scheduler_event_number() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN
            IF current_setting('quorate.events_numbered', true) = 'on' THEN
                RETURN NULL;
            END IF;
            PERFORM set_config('quorate.events_numbered', 'on', true), pg_advisory_xact_lock(CAST(TG_RELID AS integer), 0);
            UPDATE scheduler_event SET transaction_id = (SELECT MAX(transaction_id) + 1 FROM scheduler_event)
            WHERE transaction_id = 0 AND id >= NEW.id;
            RETURN NULL;
        END $$
        """,
    ];
}
