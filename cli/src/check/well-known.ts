/**
 * Facts about popular Python libraries that no file of a project has. They say nothing of what is built in. A
 * library that is not here, in pure-libraries.ts or in a lock file is reported as not checked.
 */

const words = (text: string): string[] => text.trim().split(/\s+/);

/** They do not work without their compiled code. */
export const compiled = new Set(
  words(`
  apsw argon2-cffi-bindings asyncmy asyncpg av bcrypt bitarray blake3 brotli brotlicffi cffi ciso8601 cmarkgfm
  confluent-kafka contourpy cramjam cryptography curl-cffi cx-oracle duckdb faiss-cpu fastar fiona gdal gensim
  gevent granian greenlet grpcio grpcio-tools h5py hiredis httptools jaxlib jiter jq kiwisolver levenshtein libsass
  lightgbm llvmlite lmdb lupa lxml lz4 mariadb matplotlib mmh3 msgspec mysqlclient netifaces nh3 numba numexpr numpy
  onnxruntime opencv-contrib-python opencv-python opencv-python-headless oracledb orjson ormsgpack pandas pi-heif
  pikepdf pillow pillow-avif-plugin pillow-heif pillow-simd polars psutil psycopg-binary psycopg-c psycopg2
  psycopg2-binary pyarrow pyaudio pycairo pycares pycryptodome pycryptodomex pycurl pydantic-core pygame pygit2
  pyicu pylibmc pymssql pymupdf pynacl pyodbc pypdfium2 pyproj python-ldap python-rapidjson pywin32 pywinpty pyzmq
  rasterio regex rignore rpds-py safetensors scikit-image scikit-learn scipy selectolax sentencepiece shapely spacy
  statsmodels tensorflow tiktoken tokenizers torch torchvision ujson uuid-utils uvloop uwsgi watchfiles xgboost
  xmlsec xxhash zopfli zstandard`),
);

/** Their compiled code only makes them faster. */
export const accelerated = new Set(
  words(`
  aiohttp black charset-normalizer coverage cython dulwich falcon fonttools frozenlist immutables lazy-object-proxy
  markupsafe maxminddb msgpack multidict peewee pendulum propcache protobuf pymongo pyrsistent pyyaml rapidfuzz
  rcssmin rjsmin ruamel-yaml-clib setproctitle simplejson sqlalchemy thrift tomli tornado websockets wrapt yarl
  zope-interface`),
);

/** They are pure Python, and load this C library of the system. */
export const loaders = new Map(
  Object.entries({
    cairocffi: 'cairo',
    psycopg: 'libpq',
    'python-magic': 'libmagic',
    pyenchant: 'Enchant',
    pymediainfo: 'MediaInfo',
    pyvips: 'libvips',
    pyzbar: 'zbar',
    sounddevice: 'PortAudio',
    soundfile: 'libsndfile',
    wand: 'ImageMagick',
    weasyprint: 'Pango',
  }),
);

/** Libraries that install compiled ones. The key is a requirement for the releases that do. */
export const dependencies = Object.entries({
  alembic: 'markupsafe sqlalchemy',
  anthropic: 'jiter pydantic',
  'argon2-cffi>=21.2': 'argon2-cffi-bindings',
  asyncssh: 'cryptography',
  authlib: 'cryptography',
  autobahn: 'cryptography',
  cairosvg: 'cairocffi pillow',
  'channels[daphne]': 'daphne',
  daphne: 'autobahn',
  dateparser: 'regex',
  'django[argon2]': 'argon2-cffi',
  'django[bcrypt]': 'bcrypt',
  'django-allauth[mfa]': 'fido2',
  'django-allauth[socialaccount]': 'cryptography',
  'django-auth-ldap': 'python-ldap',
  'django-ninja>=1': 'pydantic',
  'django-oauth-toolkit': 'cryptography',
  'django-oscar': 'pillow',
  'drf-spectacular': 'jsonschema',
  'easy-thumbnails': 'pillow',
  eventlet: 'greenlet',
  'fastapi>=0.100': 'pydantic',
  'fastapi[all]': 'uvicorn[standard]',
  'fastapi[standard]': 'uvicorn[standard]',
  fido2: 'cryptography',
  flask: 'markupsafe',
  'flask-bcrypt': 'bcrypt',
  'flask-migrate': 'alembic',
  'flask-restx': 'jsonschema',
  'flask-sqlalchemy': 'sqlalchemy',
  fpdf2: 'pillow',
  gevent: 'greenlet',
  'gunicorn[gevent]': 'gevent',
  jinja2: 'markupsafe',
  'jsonschema>=4.18': 'rpds-py',
  litestar: 'msgspec',
  'lxml-html-clean': 'lxml',
  nltk: 'regex',
  'openai>=1.40': 'jiter pydantic',
  paramiko: 'bcrypt cryptography pynacl',
  'passlib[argon2]': 'argon2-cffi',
  'passlib[bcrypt]': 'bcrypt',
  'psycopg[binary]': 'psycopg-binary',
  'psycopg[c]': 'psycopg-c',
  'pwdlib[argon2]': 'argon2-cffi',
  'pwdlib[bcrypt]': 'bcrypt',
  'pydantic>=2': 'pydantic-core',
  'pydantic-settings': 'pydantic>=2',
  'pyjwt[crypto]': 'cryptography',
  pyopenssl: 'cryptography',
  'python-docx': 'lxml',
  'python-jose[cryptography]': 'cryptography',
  'python-pptx': 'lxml pillow',
  'qrcode[pil]': 'pillow',
  referencing: 'rpds-py',
  reportlab: 'pillow',
  seaborn: 'matplotlib pandas',
  'social-auth-app-django': 'cryptography',
  'sqlalchemy>=1.4,<2.1': 'greenlet',
  'sqlalchemy[asyncio]': 'greenlet',
  'sqlmodel>=0.0.14': 'pydantic',
  'uvicorn[standard]': 'httptools uvloop watchfiles',
  wagtail: 'pillow',
  webauthn: 'cryptography',
}).map(([library, needed]) => [library, words(needed)] as const);

/** Compiled libraries, each with those that install it and still work if it does not load. */
export const dispensable = new Map(
  Object.entries({
    brotli: 'aiohttp[speedups] fonttools[woff] httpx[brotli] urllib3[brotli] whitenoise[brotli]',
    fastar: 'fastapi[standard] fastapi-cloud-cli',
    greenlet: 'sqlalchemy',
    hiredis: 'django-redis[hiredis] redis[hiredis]',
    httptools: 'uvicorn[standard]',
    'pillow-heif': 'willow[heif]',
    rignore: 'fastapi-cloud-cli',
    uvloop: 'uvicorn[standard]',
    watchfiles: 'uvicorn[standard]',
  }).map(([name, users]) => [name, words(users)]),
);

/** The libraries of top-level modules with another name, for those that come without metadata. */
export const owners = new Map(
  Object.entries({ _cffi_backend: 'cffi', PIL: 'pillow', rpds: 'rpds-py', yaml: 'pyyaml' }),
);

/** What does the job of a compiled library here, and what else has to change. */
export const substitutes = new Map(
  Object.entries({
    asyncmy: ['aiomysql'],
    asyncpg: ['psycopg', 'write postgresql+psycopg:// for SQLAlchemy'],
    gevent: ["gunicorn's --threads"],
    granian: ['uvicorn'],
    httptools: ['h11', 'give uvicorn no --http'],
    mariadb: ['PyMySQL'],
    mysqlclient: ['PyMySQL', 'call pymysql.install_as_MySQLdb()'],
    orjson: ['json', "keep FastAPI's default JSONResponse"],
    ujson: ['json', "keep FastAPI's default JSONResponse"],
    uvloop: ['asyncio', 'give uvicorn no --loop'],
    uwsgi: ['gunicorn'],
  }),
);

/** The releases of pydantic that each release of its core belongs to. */
export const pydanticByCore = new Map([['2.46.5', ['2.13.5']]]);
