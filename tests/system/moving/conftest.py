import pytest

from system.moving.scene import Scene


@pytest.fixture
def scene(vhost, tmp_path):
    return Scene(vhost, tmp_path)
