"""Chooses the stories that fit into a time budget, beginning with those whose last result is oldest."""

from collections.abc import Sequence

from durations import total_seconds
from results import Results
from story import Story, Suite


def choose_rotation(stories: Sequence[Story | Suite], results: Results, seconds: float) -> list[Story | Suite]:
    """Leaves out what has passed on this build. A story that does not fit is skipped, and so comes earlier in the next rotation."""
    due = [story for story in stories if results.outcome(story.name) != "passed"]
    chosen: list[Story | Suite] = []
    for story in sorted(due, key=lambda story: results.last_played(story.name)):
        if total_seconds(_by_cluster([*chosen, story]), results) <= seconds:
            chosen.append(story)
    return _by_cluster(chosen)


def _by_cluster(stories: Sequence[Story | Suite]) -> list[Story | Suite]:
    """Stories that share a cluster follow the first of them, and those that destroy it come last."""
    groups: dict[object, list[Story | Suite]] = {}
    for story in stories:
        groups.setdefault(story.needs if isinstance(story, Story) else story, []).append(story)
    return [story for group in groups.values() for story in sorted(group, key=lambda story: isinstance(story, Story) and story.destroys)]
