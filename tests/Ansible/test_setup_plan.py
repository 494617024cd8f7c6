import unittest
from typing import Any

from plugins.filter.setup_plan import setup_plan

BLANK: dict[str, object] = {"cluster_id": None, "is_complete": False, "is_server": False, "is_founder": False}
SILENT = {"unreachable": True}
SERVER = BLANK | {"cluster_id": "1", "is_complete": True, "is_server": True}
NODE = SERVER | {"is_server": False}
UNFINISHED_INIT = SERVER | {"is_complete": False, "is_founder": True}
UNFINISHED_JOIN = SERVER | {"is_complete": False}


def plan(hosts: str, witnesses: str = "", **machines: Any) -> tuple[Any, ...]:
    return tuple(setup_plan([{"item": host, **machine} for host, machine in machines.items()], list(hosts), list(witnesses)).values())


class When_the_setup_is_planned(unittest.TestCase):
    def test_the_first_machine_of_the_play_creates_the_cluster(self) -> None:
        self.assertEqual(("a", "a", ["b", "c"], ""), plan("abc", a=BLANK, b=BLANK, c=BLANK))
        self.assertEqual(("b", "b", [], ""), plan("b", a=BLANK, b=BLANK, c=BLANK))

    def test_a_new_first_machine_joins_through_a_server_outside_the_play(self) -> None:
        self.assertEqual(("", "d", ["a"], ""), plan("a", a=BLANK, b=NODE, c=SILENT, d=SERVER))

    def test_an_interrupted_command_continues_on_its_machine(self) -> None:
        self.assertEqual(("b", "b", ["a"], ""), plan("ab", a=BLANK, b=UNFINISHED_INIT))
        self.assertEqual(("", "b", ["a"], ""), plan("ab", a=UNFINISHED_JOIN, b=SERVER))

    def test_a_witness_never_creates_the_cluster(self) -> None:
        self.assertEqual(("a", "a", ["w", "b"], ""), plan("wab", witnesses="w", w=BLANK, a=BLANK, b=BLANK))
        founder, _, joiners, problem = plan("w", witnesses="w", w=BLANK, a=BLANK, b=BLANK)

        self.assertEqual(("", []), (founder, joiners))
        self.assertIn("w cannot join", problem)

    def test_a_witness_issues_no_token(self) -> None:
        self.assertEqual(("", "a", ["b"], ""), plan("wab", witnesses="w", w=NODE | {"is_witness": True}, a=SERVER, b=BLANK))

    def test_a_roll_begins_on_a_server(self) -> None:
        self.assertEqual(("", "b", [], ""), plan("ab", a=NODE, b=SERVER))

    def test_a_complete_cluster_needs_no_server(self) -> None:
        self.assertEqual(("", "", [], ""), plan("b", a=SILENT, b=NODE))

    def test_a_second_cluster_is_never_created(self) -> None:
        for other in (SILENT, {"failed": True}, NODE, UNFINISHED_INIT, UNFINISHED_JOIN):
            with self.subTest(other):
                founder, _, joiners, problem = plan("a", a=BLANK, b=other)

                self.assertEqual(("", []), (founder, joiners))
                self.assertTrue(problem)

    def test_two_clusters_in_one_group_are_refused(self) -> None:
        self.assertIn("a and b", plan("ab", a=SERVER, b=SERVER | {"cluster_id": "2"})[-1])
