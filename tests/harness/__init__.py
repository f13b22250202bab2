"""What the tests on real servers share with each other, with tests/bench and with tests/chaos."""
