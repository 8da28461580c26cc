import os

from flask import Flask
from redis import Redis, RedisError

app = Flask(__name__)
host = os.environ.get("REDIS_HOST", "localhost")
# Connects on first use, so the application can start before Redis does.
db = Redis.from_url(f"redis://{host}:6379", socket_connect_timeout=5)


@app.get("/")
def greet():
    return "Welcome, visitor\n"


@app.get("/visits")
def read_visits():
    return f"Visits: {int(db.get('visits') or 0)}\n"


@app.post("/visits")
def add_visit():
    return f"Visits: {db.incr('visits')}\n"


@app.errorhandler(RedisError)
def unavailable(error):
    return f"Redis is unavailable: {error}\n", 503
