import unittest

from plugins.module_utils.service_state import STATES, Goal, Service

RUNNING = Service("started", "a")
RESTING = (Service("stopped", None), Service("stopped", None, is_kept_stopped=True), Service("disabled", None))


class When_a_service_has_a_goal(unittest.TestCase):
    def test_a_running_service_moves_only_to_another_node(self) -> None:
        self.assertEqual([], Goal("started").command(RUNNING))
        self.assertEqual([], Goal("started", "a").command(RUNNING))
        self.assertEqual(["relocate", "--node=b"], Goal("started", "b").command(RUNNING))
        self.assertEqual(["migrate", "--node=b"], Goal("started", "b", migrates=True).command(RUNNING))

    def test_a_restart_stops_the_service_at_most_once(self) -> None:
        self.assertEqual(["restart"], Goal("restarted", "a").command(RUNNING))
        self.assertEqual(["relocate", "--node=b"], Goal("restarted", "b").command(RUNNING))
        for service in RESTING:
            self.assertEqual(["enable"], Goal("restarted").command(service))

    def test_a_stop_that_the_next_join_would_end_is_made_to_last(self) -> None:
        self.assertEqual([["stop", "--hold"], [], []], [Goal("stopped").command(service) for service in RESTING])

    def test_only_the_goal_unfrozen_unfreezes(self) -> None:
        frozen = Service("started", "a", is_frozen=True)

        self.assertEqual(["unfrozen"], [state for state in STATES if Goal(state).command(frozen) == ["unfreeze"]])

    def test_only_the_goal_disabled_clears_a_failure(self) -> None:
        self.assertEqual(["disabled"], [state for state in STATES if Goal(state).command(Service("failed", "a")) == ["disable"]])

    def test_a_service_that_may_still_run_is_disabled_again(self) -> None:
        self.assertEqual(["disable"], Goal("disabled").command(Service("disabled", None, is_held=True)))

    def test_a_frozen_service_that_is_stopped_gets_no_command(self) -> None:
        self.assertEqual([], Goal("stopped").command(Service("stopped", None, is_frozen=True)))

    def test_a_hanging_start_can_be_stopped_without_waiting(self) -> None:
        waiting = [state for state in STATES if Goal(state).needs_settled(Service("starting", "a"))]

        self.assertEqual(["started", "restarted", "frozen"], waiting)
