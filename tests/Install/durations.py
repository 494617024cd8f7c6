"""The time that a run of stories takes on two cores."""

from collections.abc import Sequence

from results import Results
from story import Story, Suite

BUILD_SECONDS = 900  # for the packages of this checkout and of the last release, and the machines' images
INSTALLATION_SECONDS = {"package": 120, "host": 240, "guest": 600}  # by the kind of machine


def story_seconds(story: Story | Suite, results: Results) -> float:
    """The time of its last pass, or else its estimate."""
    return results.usual_seconds(story.name) or story.seconds


def total_seconds(stories: Sequence[Story | Suite], results: Results) -> float:
    """Includes each installation that this order needs, but no build."""
    total, installed = 0.0, None
    for story in stories:
        total += story_seconds(story, results)
        if isinstance(story, Story) and story.needs != installed:
            total += INSTALLATION_SECONDS[story.needs.kind]
        installed = story.needs if isinstance(story, Story) and not story.destroys else None
    return total
