recipe: 2
outputs:
  converted/lavie/unet/diffusion_pytorch_model.safetensors:
    names: 240 values, sha256 0aabeda4bfa4
    float32 vectors:
      float32 3892: [0.519514, 0.224548, 0.224889, -0.175532, 0.0308086]
    float32 matrices:
      float32 206976: [0.118249, -0.146924, -0.0635048, -0.0106987, 0.0865053]
  converted/ldm/unet/diffusion_pytorch_model.safetensors:
    names: 144 values, sha256 aca08490d947
    float32 vectors:
      float32 2739: [0.526002, 0.293241, 0.303257, -0.282667, -0.059852]
    float32 matrices:
      float32 174688: [0.0913227, -0.145734, -0.0190048, -0.0147016, -0.0439552]
  converted/ramvid/unet/diffusion_pytorch_model.safetensors:
    names: 128 values, sha256 05f972e2a2fb
    float32 vectors:
      float32 2947: [0.500699, -0.267945, -0.0545968, -0.487863, -0.555624]
    float32 matrices:
      float32 456992: [0.0603524, 0.00261335, -0.0847106, 0.0504942, -0.0209399]
  converted/videocrafter/unet/diffusion_pytorch_model.safetensors:
    names: 470 values, sha256 40fb0bfc70c9
    float32 vectors:
      float32 9156: [0.527031, -0.60175, 0.555935, 1.14234, -1.18556]
    float32 matrices:
      float32 398720: [0.123902, -0.0323699, -0.100909, -0.0425803, -0.13271]
